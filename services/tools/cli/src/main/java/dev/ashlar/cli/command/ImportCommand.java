package dev.ashlar.cli.command;

import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.bulk.BatchSender;
import dev.ashlar.cli.bulk.BulkItem;
import dev.ashlar.cli.bulk.ImportSource;
import dev.ashlar.cli.bulk.Items;
import dev.ashlar.cli.command.Comparison.Change;
import dev.ashlar.cli.command.Comparison.Value;
import dev.ashlar.cli.output.Counted;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/**
 * {@code ashlar import}: validates a whole file or folder, and then writes its keys to the cluster. With
 * {@code --prune}, it finally deletes the keys under {@code --prefix} that the input lacks.
 */
public final class ImportCommand implements Command {
    private final Comparison comparison = new Comparison();
    /**
     * Input keys that need no write: those that already have the imported value and content type, with no TTL or lease in
     * the cluster or the input. An import with {@code --prune} skips them, so that watchers get no event. In a dry run with
     * {@code --if-absent}, every input key that already exists counts as unchanged.
     */
    private final Set<String> unchanged = new HashSet<>();
    /** Keys under {@code --prefix} that exist in the cluster but not in the input. {@code --prune} deletes them. */
    private final Set<String> obsolete = new LinkedHashSet<>();

    private Session root;
    private String prefix;
    private boolean prune;
    private boolean dryRun;
    private boolean ifAbsent;
    private boolean skip;
    /** Number of input keys that already begin with {@code --prefix}, which the import would prepend a second time. */
    private long prefixedTwice;

    private long plannedWrites;
    /** The batch writer; null until writing begins. */
    private ImportWriter writer;

    @Override
    public Syntax syntax() {
        return ImportSource.withOptions(
                        new Syntax("import", "Write keys from a folder, a file of settings, or an export."))
                .description(
                        "The whole input is validated first; if any of it is invalid, nothing is written. Existing keys"
                                + " are replaced. An import is not atomic: if it fails midway, it says how far it got,"
                                + " and can be run again.")
                .argument(
                        "FILE",
                        "A folder (one key for each file), a .env or .properties file, YAML or nested JSON with --flatten,"
                                + " lines such as"
                                + " {\"key\":\"app/a\",\"text\":\"hello\"}, or the output of `ashlar export`, `etcdctl get"
                                + " -w json` or `consul kv export`; - is standard input.")
                .flag(
                        "--prune",
                        "Also delete the keys below --prefix that the input does not have. Keys that are unchanged are"
                                + " not written.")
                .flag("--dry-run", "List the keys that would be created, replaced and deleted; change nothing.")
                .flag("--if-absent", "Only create keys. Existing keys are listed and kept, and the exit code is 3.")
                .flag(
                        KeyPages.SKIP,
                        "Report invalid items and import the others. With --prune, every item must be valid, and keys"
                                + " that a list cannot return are kept.")
                .flag(KeyPages.NO_SNAPSHOT, KeyPages.NO_SNAPSHOT_HELP)
                .flag("--check", "Only validate the input; needs no cluster.")
                .flag(LockFence.OPTION, LockFence.HELP)
                .examples(
                        "  ashlar import app.jsonl",
                        "  ashlar import .env --prefix shop/env/",
                        "  ashlar import application.yaml --flatten --prefix shop/",
                        "  ashlar import config --prefix app/ --prune     make app/ equal to the folder config",
                        "  etcdctl get --prefix '' -w json | ashlar import -",
                        "  consul kv export | ashlar import - --if-absent");
    }

    @Override
    public boolean usesKeyspace() {
        return true;
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        root = session;
        prefix = given.text("--prefix", "");
        prune = given.has("--prune");
        dryRun = given.has("--dry-run");
        ifAbsent = given.has("--if-absent");
        // With --prune, leaving out an invalid item would delete its key.
        skip = given.has(KeyPages.SKIP) && !prune;
        Arguments.exclude(given, "--check", "--dry-run");
        if (prune) {
            checkPruneOptions();
        }
        try (ImportSource source = ImportSource.open(given, root.terminal().in())) {
            validate(source, given.has("--allow-empty"));
            if (given.has("--check")) {
                warn(ImportSource.name(given) + " can be imported; nothing was written");
                return ExitCode.OK.number();
            }
            if (prune || dryRun) {
                comparison.run(root.stores(), prune ? prefix : null, KeyPages.Allowed.by(given), this::plan);
            }
            return dryRun ? printPlan() : write(source, LockFence.stores(root, given));
        } catch (IOException failed) {
            throw new CliException(
                    ExitCode.REFUSED,
                    ImportSource.name(given) + " cannot be imported: " + FileTrouble.of(failed) + ". "
                            + (writer == null ? "Nothing was written." : writer.progress()));
        } catch (AshlarException broken) {
            warn(writer == null ? "nothing was written" : writer.interrupted());
            throw broken;
        }
    }

    private void checkPruneOptions() {
        // --prune deletes the keys under --prefix that the input lacks, so the prefix must end with a separator: "app"
        // would also match the keys under "apple/".
        if (prefix.isEmpty() || Character.isLetterOrDigit(prefix.codePointBefore(prefix.length()))) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--prune needs a --prefix that ends with a separator, such as app/; nothing was changed");
        }
        if (ifAbsent) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--prune makes the prefix equal to the input, so it excludes --if-absent; nothing was changed");
        }
    }

    /** Validates the whole input, before any request is sent. */
    private void validate(ImportSource source, boolean allowsEmpty) throws IOException, InterruptedException {
        Items items = source.read(item -> {
            if (ifAbsent && item.options().containsKey("revision")) {
                throw new CliException(
                        ExitCode.REFUSED,
                        item.place() + " has a `revision`, which excludes --if-absent; nothing was written");
            }
            if (prune || dryRun) {
                comparison.add(item);
                prefixedTwice += item.key().startsWith(prefix, prefix.length()) ? 1 : 0;
            }
        });
        items.errors().forEach(this::warn);
        items.omissions().forEach(this::warn);
        if (items.invalid() > 0 && (!skip || items.valid() == 0)) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "invalid items: " + items.invalid() + " of " + (items.invalid() + items.valid())
                            + "; nothing was written. Fix them"
                            + (prune || items.valid() == 0 ? "." : ", or leave them out with --skip."));
        }
        if (prune && items.valid() == 0 && !allowsEmpty) {
            throw new IOException("it has no keys, so --prune would delete everything below "
                    + ValuePreview.printable(prefix) + "; if that is intended, add --allow-empty");
        }
        if (prune && source.isExport() && items.valid() > 0 && prefixedTwice == items.valid()) {
            throw new IOException("its keys already begin with " + ValuePreview.printable(prefix)
                    + ", so --prefix would double that and --prune would delete the originals");
        }
    }

    private void plan(Change change, String key, Value cluster, Value input) {
        boolean same = change == Change.SAME && !cluster.expires() && !input.expires();
        if (same || (ifAbsent && cluster != null)) {
            unchanged.add(key);
            return;
        }
        if (change == Change.ONLY_IN_CLUSTER) {
            obsolete.add(key);
        } else {
            plannedWrites++;
        }
        if (dryRun) {
            // Print no values, since the output of a dry run often ends up in a CI log.
            Change shown = input == null ? Change.DELETE : cluster == null ? Change.CREATE : Change.REPLACE;
            String word = shown.name().toLowerCase(Locale.ROOT);
            print(JsonValue.object("key", key, "change", word), word + " " + ValuePreview.printable(key));
        }
    }

    private int printPlan() {
        warn("dry run: " + Counted.of(plannedWrites + obsolete.size(), "key") + " would change, " + unchanged.size()
                + " would not; nothing was written");
        return ExitCode.OK.number();
    }

    private int write(ImportSource source, ApiClient stores) throws IOException, InterruptedException {
        writer = new ImportWriter(
                new BatchSender(stores, root.timeoutMs()),
                ifAbsent,
                root.terminal().err());
        Items items = source.read(item -> {
            obsolete.remove(item.key());
            if (!unchanged.contains(item.key())) {
                writer.add(item);
            }
        });
        writer.flush();
        if (items.invalid() > 0 && !skip) {
            throw new IOException(
                    "it has changed during the import: " + items.errors().getFirst());
        }
        long imported = writer.written();
        long number = 0;
        for (String key : obsolete) {
            writer.add(BulkItem.deletion("deletion " + ++number, key));
        }
        writer.flush();
        String summary = "imported " + Counted.of(imported, "key");
        if (prune) {
            print(
                    JsonValue.object("imported", imported, "deleted", obsolete.size(), "unchanged", unchanged.size()),
                    summary + ", deleted " + obsolete.size() + ", unchanged " + unchanged.size());
        } else {
            print(Map.of("imported", imported), summary);
        }
        if (writer.existing() > 0) {
            warn("kept " + Counted.of(writer.existing(), "existing key"));
        }
        return (writer.existing() > 0 ? ExitCode.REFUSED : ExitCode.OK).number();
    }

    private void print(Map<String, Object> json, String text) {
        root.terminal().out().println(root.output() == OutputFormat.json ? JsonValue.line(json) : text);
    }

    private void warn(String text) {
        root.terminal().err().println("ashlar: " + text);
    }
}
