package dev.ashlar.cli.command;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

import dev.ashlar.backup.file.Checkpoint;
import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.Conversion;
import dev.ashlar.backup.file.Extract;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.bulk.ExportFrame;
import dev.ashlar.cli.output.Counted;
import dev.ashlar.cli.output.OutputLines;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.KeyPage;
import dev.ashlar.client.http.LockKeys;
import dev.ashlar.common.Limits;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar export}: prints keys as JSON lines that a person can read and edit. */
public final class ExportCommand implements Command {
    private OutputLines out;
    private long count;
    private long keysOfLocks;

    @Override
    public Syntax syntax() {
        return new Syntax("export", "Write keys as readable text, one line of JSON each.")
                .description(
                        "Text values are written as text, others in base64. A key with a TTL or an etcd lease has its"
                                + " remaining time as a TTL, which starts again at the import. Locks are left out."
                                + " The keys are one snapshot."
                                + " A first and a last line let `ashlar import` refuse an export that was cut. For a"
                                + " complete copy with a checksum, use `ashlar backup`.")
                .optional("PREFIX", "Only keys that start with it.")
                .option(
                        "--from",
                        "BACKUP",
                        "Read the keys from a backup, as `ashlar restore` names it; needs no cluster."
                                + " A key with a lease gets the TTL of its lease.")
                .flag("--exact", "With --from: only the key that is named PREFIX.")
                .flag(
                        KeyPages.SKIP,
                        "Leave out keys of etcd's API that an import cannot write: binary keys, and values above 1 MiB.")
                .flag(KeyPages.NO_SNAPSHOT, KeyPages.NO_SNAPSHOT_HELP)
                .flag(StoreProgram.NATIVE, StoreProgram.NATIVE_HELP)
                .examples(
                        "  ashlar export app/ > app.jsonl",
                        "  ashlar export app/ | ashlar -k team-a import -                     copy keys into a keyspace",
                        "  ashlar export app/ --context prod | ashlar import - --context staging",
                        "  ashlar export --from old.backup app/ | ashlar diff - app/          what has changed since",
                        "  ashlar export --from old.backup app/db --exact | ashlar import -   bring one key back");
    }

    @Override
    public boolean usesKeyspace() {
        return true;
    }

    @Override
    public int run(Session root, Given given) throws InterruptedException {
        String prefix = given.text("PREFIX");
        out = new OutputLines(root.terminal().out());
        if (given.has("--from")) {
            return fromBackup(root, given, prefix == null ? "" : prefix);
        }
        for (String option : List.of("--exact", StoreProgram.NATIVE)) {
            if (given.has(option)) {
                throw new CliException(ExitCode.USAGE, option + " needs --from; nothing was sent");
            }
        }
        KeyPages pages = new KeyPages(
                root.stores(), prefix == null ? Map.of() : Map.of("prefix", prefix), null, KeyPages.Allowed.by(given));
        int pagesRead = 0;
        long largeValues = 0;
        for (List<KeyPage.Key> keys = pages.next(); !keys.isEmpty(); keys = pages.next()) {
            for (KeyPage.Key key : keys) {
                if (key.value().length <= Limits.VALUE_BYTES_MAX) {
                    print(
                            key.name(),
                            key.value(),
                            key.contentType().isEmpty() ? null : key.contentType(),
                            key.expires() ? Math.max(1, key.expiresInMs()) : 0);
                } else if (given.has(KeyPages.SKIP)) {
                    largeValues++;
                } else {
                    throw tooLarge(key);
                }
            }
            pagesRead++;
            out.flush();
            root.terminal().endUnread();
        }
        end();
        PrintStream err = root.terminal().err();
        if (pagesRead > 1 && !pages.hasSnapshots()) {
            err.println(
                    "warning: the export may have half a transaction: it is a snapshot only after `ashlar finalize`");
        }
        err.println(summary()
                + (largeValues == 0 ? "" : "; left out " + Counted.of(largeValues, "value") + " above 1 MiB")
                + (pages.hasOmitted() ? "; keys of etcd's API that a list cannot return were left out" : ""));
        return ExitCode.OK.number();
    }

    private static CliException tooLarge(KeyPage.Key key) {
        return new CliException(
                ExitCode.REFUSED,
                "the export is incomplete, since the value of " + ValuePreview.printable(key.name()) + " has "
                        + key.value().length + " bytes, and an import can write at most " + Limits.VALUE_BYTES_MAX
                        + ". Nothing was changed. Add --skip to leave such keys out; `ashlar backup` saves them");
    }

    /** Exports keys from a backup. It is verified in full first, so that keys of a damaged backup are never printed. */
    private int fromBackup(Session root, Given given, String prefix) throws InterruptedException {
        PrintStream err = root.terminal().err();
        Optional<String> keyspace = root.namedKeyspace();
        Predicate<String> selected = given.has("--exact") ? prefix::equals : key -> key.startsWith(prefix);
        try (BackupSource source =
                        BackupSource.of(given.text("--from"), Optional.of(root.keyspace()), true, root.terminal());
                Conversion conversion = StoreProgram.conversion(root.terminal(), given)) {
            Path file = source.contents() instanceof Checkpoint ? conversion.run(source.file()) : source.file();
            Contents backup = source.contents() instanceof Contents logical
                    ? logical
                    : Contents.verify(file, Progress.onTerminal(err, "verify"));
            if (keyspace.isPresent()
                    && backup.keyspaces().stream()
                            .noneMatch(saved -> saved.name().equals(keyspace.get()))) {
                throw new CliException(ExitCode.NO, source.name() + " has no keyspace " + keyspace.get());
            }
            long leftOut = Extract.keys(
                    file,
                    backup,
                    keyspace,
                    selected,
                    key -> print(key.name(), key.value(), key.contentType(), key.ttlMs()));
            String omission = Counted.of(leftOut, "key") + " of etcd's API: too large for /v1/kv, or not UTF-8";
            out.flush();
            boolean isExact = given.has("--exact");
            if (leftOut > 0 && !given.has(KeyPages.SKIP) && !(isExact && count > 0)) {
                throw new CliException(
                        ExitCode.REFUSED,
                        "the export is incomplete, since it lacks " + omission + ". Add --skip to leave such keys out");
            }
            boolean isMissing = isExact && count == 0;
            if (!isMissing) {
                end();
            }
            err.println(summary() + (leftOut == 0 ? "" : "; left out " + omission));
            return (isMissing ? ExitCode.NO : ExitCode.OK).number();
        } catch (IOException failed) {
            throw new CliException(
                    ExitCode.REFUSED, given.text("--from") + " cannot be read: " + FileTrouble.of(failed));
        }
    }

    private String summary() {
        return "exported " + Counted.of(count, "key")
                + (keysOfLocks == 0 ? "" : "; left out " + Counted.of(keysOfLocks, "key") + " of locks");
    }

    private void print(String key, byte[] value, String contentType, long ttlMs) {
        // Imported, such a key would block its lock until the TTL ends, or take it from its holder.
        if (ttlMs != 0 && LockKeys.isOfLock(key, value)) {
            keysOfLocks++;
            return;
        }
        if (count++ == 0) {
            out.add(ExportFrame.FIRST_LINE);
        }
        out.add(line(key, value, contentType, ttlMs));
    }

    /** Prints the last line. An export that fails lacks it, or is empty, and an import refuses both. */
    private void end() {
        if (count == 0) {
            out.add(ExportFrame.FIRST_LINE);
        }
        out.add(ExportFrame.lastLine(count));
        out.flush();
    }

    /** Formats one key as a JSON line. {@code ttlMs} is 0 for a key that does not expire. */
    private static String line(String key, byte[] value, String contentType, long ttlMs) {
        String text = ValuePreview.text(value);
        return JsonValue.line(JsonValue.object(
                "op",
                "put",
                "key",
                key,
                text == null ? "value" : "text",
                text == null ? Base64.getEncoder().encodeToString(value) : text,
                "content_type",
                contentType,
                "ttl",
                ttlMs == 0 ? null : Math.clamp(ttlMs, Limits.TTL_MS_MIN, Limits.TTL_MS_MAX) + "ms"));
    }
}
