package dev.ashlar.cli.command;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;

import dev.ashlar.cli.CallerLocale;
import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.WriteOptions;
import dev.ashlar.client.Written;
import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.Limits;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar edit}: opens a value in an editor, and writes it back unless the key has changed meanwhile. */
public final class EditCommand implements Command {
    private static final int FILE_NAME_CHARS_MAX = 100;

    @Override
    public Syntax syntax() {
        return new Syntax("edit", "Change a key in an editor.")
                .description(
                        "The editor is VISUAL, EDITOR or vi. If somebody else writes the key in the meantime, nothing is changed, and the file with your text is kept.")
                .argument("KEY", "The key; a new one begins empty.")
                .option(
                        "--ttl",
                        "TIME",
                        "Delete the key after this time. Default: the key keeps its expiry time or its lease.")
                .flag("--no-ttl", "Remove the key's TTL or lease.")
                .flag(LockFence.OPTION, LockFence.HELP)
                .examples("  ashlar edit app/config.yaml", "  EDITOR='code --wait' ashlar edit app/config.yaml");
    }

    @Override
    public boolean usesKeyspace() {
        return true;
    }

    @Override
    public int run(Session root, Given given) throws InterruptedException {
        String key = given.text("KEY");
        Arguments.exclude(given, "--ttl", "--no-ttl");
        boolean keepsExpiry = !given.has("--ttl") && !given.has("--no-ttl");
        WriteOptions options = LockFence.fenced(
                root, given, Arguments.withTtl(Arguments.writeOptions(null, null), given.text("--ttl")));
        try (AshlarClient client = root.client()) {
            Answer stored = read(root, key);
            long readNanos = System.nanoTime();
            byte[] old = stored.ok() ? stored.body() : new byte[0];
            if (!ValuePreview.isText(old)) {
                throw new CliException(
                        ExitCode.REFUSED,
                        "the value is not text. Write it into a file with `ashlar get`, and back with `ashlar put KEY"
                                + " @FILE`.");
            }
            Path file = Files.createTempFile("ashlar-", "-" + fileName(key));
            Files.write(file, old);
            runEditor(root, file);
            try {
                byte[] changed = edited(file, old);
                String result = " is as it was, nothing was written";
                if (!Arrays.equals(old, changed) || (stored.ok() && !keepsExpiry)) {
                    Written written = client.put(key, changed, replacing(stored, readNanos, options, keepsExpiry));
                    result = (written.created() ? " created" : " replaced") + ", revision " + written.revision();
                }
                Files.delete(file);
                root.terminal().out().println(ValuePreview.printable(key) + result);
                return ExitCode.OK.number();
            } catch (AshlarException | CliException refused) {
                root.terminal().err().println("ashlar: your text is kept in " + file);
                throw refused;
            }
        } catch (IOException failed) {
            throw new CliException(
                    ExitCode.REFUSED, "the value cannot be edited, nothing was written: " + FileTrouble.of(failed));
        }
    }

    /**
     * Reads a key, which may be missing. Returns the raw HTTP response, since the edited key must keep its lease, and
     * the Java client's {@code get} does not return the lease.
     */
    private static Answer read(Session root, String key) throws InterruptedException {
        try (ApiClient stores = root.stores()) {
            Answer response = stores.send(Call.get(Paths.key(key)));
            if (!response.ok() && !Problem.isNotFound(response)) {
                throw Problem.of(response);
            }
            return response;
        }
    }

    /** Adds the condition that the key is still as it was read, and the attributes that the key keeps. */
    private static WriteOptions replacing(Answer stored, long readNanos, WriteOptions options, boolean keepsExpiry) {
        if (!stored.ok()) {
            return options.ifAbsent().contentType("text/plain;charset=UTF-8");
        }
        WriteOptions unchanged = options.ifRevision(stored.revision());
        String lease = stored.header("Ashlar-Lease");
        if (keepsExpiry && !lease.isEmpty()) {
            // A key with a lease has no content type of its own.
            return unchanged.lease(lease);
        }
        String leftMs = stored.header("Ashlar-Expires-In-Ms");
        if (keepsExpiry && leftMs.matches("\\d{1,18}")) {
            // If the key has expired in the meantime, the condition on its revision fails.
            long ms = Long.parseLong(leftMs)
                    - Duration.ofNanos(System.nanoTime() - readNanos).toMillis();
            unchanged = unchanged.ttl(Duration.ofMillis(Math.clamp(ms, Limits.TTL_MS_MIN, Limits.TTL_MS_MAX)));
        }
        return unchanged.contentType(stored.header("Content-Type"));
    }

    private static void runEditor(Session root, Path file) throws IOException, InterruptedException {
        String editor = root.terminal().variable("VISUAL", root.terminal().variable("EDITOR", "vi"));
        ProcessBuilder process =
                new ProcessBuilder("/bin/sh", "-c", editor + " \"$1\"", "editor", file.toString()).inheritIO();
        CallerLocale.restore(process.environment());
        int exit = process.start().waitFor();
        if (exit != 0) {
            Files.delete(file);
            throw new CliException(ExitCode.REFUSED, "the editor ended with " + exit + ", nothing was written");
        }
    }

    /** Reads the edited value. A final newline is removed unless the original had one, since editors add it. */
    private static byte[] edited(Path file, byte[] old) throws IOException {
        byte[] changed;
        try (InputStream in = Files.newInputStream(file)) {
            changed = Arguments.value(in);
        }
        boolean added = changed.length > 0
                && changed[changed.length - 1] == '\n'
                && (old.length == 0 || old[old.length - 1] != '\n');
        return added ? Arrays.copyOf(changed, changed.length - 1) : changed;
    }

    /**
     * Derives a file name from a key, which can be longer than a file system allows. The end of the key is kept, since
     * editors choose their syntax highlighting by the extension.
     */
    private static String fileName(String key) {
        String name = key.replaceAll("[^A-Za-z0-9.]", "-");
        return name.substring(Math.max(0, name.length() - FILE_NAME_CHARS_MAX));
    }
}
