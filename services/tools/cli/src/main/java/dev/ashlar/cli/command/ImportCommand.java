package dev.ashlar.cli.command;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.bulk.BatchSender;
import dev.ashlar.cli.bulk.BulkItem;
import dev.ashlar.cli.bulk.ImportReader;
import dev.ashlar.cli.bulk.ImportReader.WrongItem;
import dev.ashlar.cli.output.Counted;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.cli.syntax.Given;
import dev.ashlar.cli.syntax.Syntax;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.JsonValue;

/** {@code ashlar import}: the whole file is checked, then written. */
public final class ImportCommand implements Command {
    private static final int TOLD_MAX = 20;

    private Session root;
    private boolean absent;
    private long written;
    /** Keys that were there already. */
    private long there;

    private String last = "";

    @Override
    public Syntax syntax() {
        return new Syntax("import", "Write the keys of a file: of ashlar export, etcd or Consul.")
                .description(
                        "First the whole file is checked; when a line of it cannot be taken, nothing is written. What"
                                + " is there is replaced. An import that ends half way says how far it got, and can be run"
                                + " again.")
                .argument(
                        "FILE",
                        "Lines such as {\"key\":\"app/a\",\"text\":\"hello\"}, or what `ashlar export`, `etcdctl get -w json` and"
                                + " `consul kv export` write; - is standard input.")
                .flag("--if-absent", "Only create; keys that are there are named and stay as they are.")
                .flag("--skip", "Leave out what cannot be taken, and name it.")
                .flag("--check", "Only check the file; nothing is sent.")
                .examples(
                        "  ashlar import app.jsonl",
                        "  etcdctl get --prefix '' -w json | ashlar import -",
                        "  consul kv export | ashlar import - --if-absent");
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        root = session;
        absent = given.has("--if-absent");
        String source = given.text("FILE");
        try {
            if (!source.equals("-")) {
                return run(given, Path.of(source));
            }
            Path kept = Files.createTempFile("ashlar-import-", ".json");
            try {
                Files.copy(root.terminal().in(), kept, StandardCopyOption.REPLACE_EXISTING);
                return run(given, kept);
            } finally {
                Files.delete(kept);
            }
        } catch (IOException failed) {
            throw new CliException(
                    ExitCode.REFUSED,
                    (source.equals("-") ? "standard input" : source) + " cannot be imported: " + FileTrouble.of(failed)
                            + ". " + howFar());
        } catch (AshlarException broken) {
            root.terminal()
                    .err()
                    .println("ashlar: " + keysWritten() + " for certain"
                            + (written == 0 ? "" : ", to " + last)
                            + "; of the next ones some may be. Run it again to write all.");
            throw broken;
        }
    }

    private int run(Given given, Path file) throws IOException, InterruptedException {
        check(file, given.has("--skip"));
        if (given.has("--check")) {
            root.terminal().err().println("ashlar: " + file.getFileName() + " can be imported; nothing was written");
            return ExitCode.OK.number();
        }
        BatchSender sender = new BatchSender(root.stores(), root.timeoutMs());
        List<BulkItem> batch = new ArrayList<>();
        Set<String> keys = new HashSet<>();
        long bytes = 0;
        boolean refused = false;
        try (InputStream in = Files.newInputStream(file)) {
            ImportReader reader = new ImportReader(in);
            for (BulkItem item = next(reader); item != null; item = next(reader)) {
                if (absent) {
                    item.fields().put("absent", true);
                }
                long more = item.key().length() + length(item);
                if (batch.size() == BatchSender.ITEMS_MAX
                        || bytes + more > BatchSender.BYTES_MAX
                        || keys.contains(item.key())) {
                    refused |= send(sender, batch);
                    keys.clear();
                    bytes = 0;
                }
                batch.add(item);
                keys.add(item.key());
                bytes += more;
            }
        }
        refused |= send(sender, batch);
        if (there > TOLD_MAX) {
            root.terminal().err().println("ashlar: " + Counted.of(there, "key") + " were there already");
        }
        root.terminal()
                .out()
                .println(
                        root.output() == OutputFormat.json
                                ? JsonValue.line(Map.of("imported", written))
                                : "imported " + Counted.of(written, "key"));
        return (refused ? ExitCode.REFUSED : ExitCode.OK).number();
    }

    /** Reads the whole file once, before anything is sent. */
    private void check(Path file, boolean skips) throws IOException {
        long wrong = 0;
        long right = 0;
        try (InputStream in = Files.newInputStream(file)) {
            ImportReader reader = new ImportReader(in);
            while (true) {
                try {
                    if (reader.next() == null) {
                        break;
                    }
                    right++;
                } catch (WrongItem item) {
                    if (++wrong <= TOLD_MAX) {
                        root.terminal().err().println("ashlar: " + item.getMessage());
                    }
                }
            }
            tell(reader.leased(), "under a lease of etcd left out: who wrote them writes them again, with --ttl");
            tell(reader.flagged(), "with flags of Consul, which are not kept");
        }
        if (wrong > 0 && !skips) {
            throw new CliException(
                    ExitCode.REFUSED,
                    wrong + " of " + (wrong + right)
                            + " cannot be taken, nothing was written. Mend them, or leave them out with --skip.");
        }
    }

    private void tell(long count, String what) {
        if (count > 0) {
            root.terminal().err().println("ashlar: " + Counted.of(count, "key") + " " + what);
        }
    }

    private static BulkItem next(ImportReader reader) throws IOException {
        while (true) {
            try {
                return reader.next();
            } catch (WrongItem told) {
                // It was named by the check.
            }
        }
    }

    /** Whether some were not written. What other reason than a key that is there ends the import. */
    private boolean send(BatchSender sender, List<BulkItem> batch) throws InterruptedException {
        if (batch.isEmpty()) {
            return false;
        }
        List<BatchSender.Refused> refused = sender.send(batch);
        boolean goesOn = true;
        for (BatchSender.Refused one : refused) {
            boolean exists =
                    absent && (one.code().equals("exists") || one.code().equals("revision_mismatch"));
            goesOn &= exists;
            if (exists && ++there > TOLD_MAX) {
                continue;
            }
            root.terminal()
                    .err()
                    .println("ashlar: " + one.item().place() + ", key "
                            + ValuePreview.printable(one.item().key()) + ": "
                            + (exists ? "is there already" : one.code() + ": " + one.detail()));
        }
        written += batch.size() - refused.size();
        last = batch.getLast().place();
        batch.clear();
        if (!goesOn) {
            throw new CliException(ExitCode.REFUSED, howFar());
        }
        return !refused.isEmpty();
    }

    private String howFar() {
        return written == 0
                ? "Nothing was written."
                : keysWritten() + ", to " + last + ", without those named above. Run it again to write the rest.";
    }

    private String keysWritten() {
        return Counted.of(written, "key") + (written == 1 ? " was" : " were") + " written";
    }

    private static long length(BulkItem item) {
        Object value = item.fields().get("value");
        return value == null ? 0 : value.toString().length();
    }
}
