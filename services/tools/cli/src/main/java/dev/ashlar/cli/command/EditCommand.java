package dev.ashlar.cli.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
                        "Delete the key after this time. Without --ttl, an existing TTL is removed, and a lease is kept.")
                .examples("  ashlar edit app/config.yaml", "  EDITOR='code --wait' ashlar edit app/config.yaml");
    }

    @Override
    public boolean usesKeyspace() {
        return true;
    }

    @Override
    public int run(Session root, Given given) throws InterruptedException {
        String key = given.text("KEY");
        WriteOptions options = Arguments.withTtl(Arguments.writeOptions(null, null), given.text("--ttl"));
        try (AshlarClient client = root.client()) {
            Answer stored = read(root, key);
            byte[] old = stored.ok() ? stored.body() : new byte[0];
            if (!ValuePreview.isText(old)) {
                throw new CliException(
                        ExitCode.REFUSED,
                        "the value is not text. Write it into a file with `ashlar get`, and back with `ashlar put KEY"
                                + " @FILE`.");
            }
            options = stored.ok()
                    ? replacing(stored, options, given.has("--ttl"))
                    : options.ifAbsent().contentType("text/plain;charset=UTF-8");
            Path file = Files.createTempFile("ashlar-", "-" + fileName(key));
            Files.write(file, old);
            byte[] changed = edited(root, file, old);
            if (Arrays.equals(old, changed) && stored.ok()) {
                Files.delete(file);
                root.terminal().out().println(ValuePreview.printable(key) + " is as it was, nothing was written");
                return ExitCode.OK.number();
            }
            return write(root, client, key, changed, options, file);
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

    /**
     * Returns the options for writing the edited value back if the key's revision is unchanged. A leased key keeps its
     * lease, so that it still expires, unless the user gave {@code --ttl}. The content type is preserved only when no
     * lease is kept, since a put cannot set both.
     */
    private static WriteOptions replacing(Answer stored, WriteOptions options, boolean hasTtl) {
        WriteOptions unchanged = options.ifRevision(stored.revision());
        String lease = stored.header("Ashlar-Lease");
        return lease.isEmpty() || hasTtl
                ? unchanged.contentType(stored.header("Content-Type"))
                : unchanged.lease(lease);
    }

    private static int write(
            Session root, AshlarClient client, String key, byte[] value, WriteOptions options, Path file)
            throws IOException {
        try {
            Written written = client.put(key, value, options);
            Files.delete(file);
            root.terminal()
                    .out()
                    .println(ValuePreview.printable(key) + (written.created() ? " created" : " replaced")
                            + ", revision " + written.revision());
            return ExitCode.OK.number();
        } catch (AshlarException refused) {
            root.terminal().err().println("ashlar: your text is kept in " + file);
            throw refused;
        }
    }

    /**
     * Runs the editor and returns the edited value. A final newline is removed unless the original had one, since
     * editors add it.
     */
    private static byte[] edited(Session root, Path file, byte[] old) throws IOException, InterruptedException {
        String editor = root.terminal().variable("VISUAL", root.terminal().variable("EDITOR", "vi"));
        ProcessBuilder process =
                new ProcessBuilder("/bin/sh", "-c", editor + " \"$1\"", "editor", file.toString()).inheritIO();
        CallerLocale.restore(process.environment());
        int exit = process.start().waitFor();
        if (exit != 0) {
            Files.delete(file);
            throw new CliException(ExitCode.REFUSED, "the editor ended with " + exit + ", nothing was written");
        }
        byte[] changed = Files.readAllBytes(file);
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
