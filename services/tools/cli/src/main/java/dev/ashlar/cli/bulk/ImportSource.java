package dev.ashlar.cli.bulk;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.TextFile;
import dev.ashlar.common.backup.EtcdSnapshot;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** The input of {@code ashlar import} and {@code ashlar diff}: a folder, a file or a pipe. It can be read repeatedly. */
public final class ImportSource implements AutoCloseable {
    /** Receives each valid put or delete that is parsed from the input, in input order. */
    public interface Sink {
        void accept(BulkItem item) throws InterruptedException;
    }

    private enum Format {
        FOLDER,
        JSON,
        ENV,
        PROPERTIES,
        YAML,
        NESTED_JSON
    }

    /** The size limit of a file that is read whole. An export has none, and YAML has a lower one. */
    static final int MEBIBYTES_MAX = 16;

    private static final List<Flaw> IN_TEXT = List.of(Flaw.NUL, Flaw.innerMark("\uFEFF"));
    private static final int PEEK_BYTES = 32;

    private final Path path;
    private final boolean temporary;
    private final Format format;
    private final String prefix;
    private final boolean allowsEmpty;

    private ImportSource(Path path, boolean temporary, Format format, Given given) {
        this.path = path;
        this.temporary = temporary;
        this.format = format;
        this.prefix = given.text("--prefix", "");
        this.allowsEmpty = given.has("--allow-empty");
    }

    /**
     * Adds the input options that {@code import} and {@code diff} share, such as {@code --format}, to a command's
     * syntax. The command itself must declare the positional argument {@code FILE}.
     */
    public static Syntax withOptions(Syntax syntax) {
        return syntax.option("--prefix", "PREFIX", "Put this text in front of every key of the input, such as app/.")
                .option(
                        "--format",
                        "json|yaml|env|properties",
                        "Format of the file. Default: env for .env, .env.* and *.env, properties for *.properties,"
                                + " otherwise json. With --flatten: json for *.json and *.jsonc, otherwise yaml.")
                .flag("--flatten", "Read YAML or nested JSON into dotted keys, such as server.hosts[0].name.")
                .flag("--allow-empty", "Accept empty input, and an export in which no key has a value.");
    }

    /** Returns the input's file name, or "standard input", for use in messages. */
    public static String name(Given given) {
        return given.text("FILE").equals("-") ? "standard input" : given.text("FILE");
    }

    public static ImportSource open(Given given, InputStream standardInput) throws IOException {
        String name = given.text("FILE");
        if (name.isEmpty()) {
            // An empty file name, as from an unset shell variable, would otherwise import the current directory.
            throw new CliException(ExitCode.USAGE, "FILE is empty; name a file or a folder, or - for standard input");
        }
        Path path = Path.of(name);
        if (name.equals("-")) {
            return buffered(standardInput, format(given, ""), given);
        }
        if (Files.isDirectory(path)) {
            if (given.has("--format") || given.has("--flatten")) {
                String option = given.has("--format") ? "--format" : "--flatten";
                throw new CliException(
                        ExitCode.USAGE, option + " is for a file; in a folder, each file is the value of one key");
            }
            return new ImportSource(path, false, Format.FOLDER, given);
        }
        Format format = format(given, path.getFileName().toString().toLowerCase(Locale.ROOT));
        if (Files.isRegularFile(path)) {
            return new ImportSource(path, false, format, given);
        }
        try (InputStream pipe = Files.newInputStream(path)) {
            return buffered(pipe, format, given);
        }
    }

    /** Copies a pipe into a temporary file that only this user can read, since the input is read more than once. */
    private static ImportSource buffered(InputStream pipe, Format format, Given given) throws IOException {
        Path copy = Files.createTempFile("ashlar-import-", "");
        try (OutputStream out = Files.newOutputStream(copy)) {
            if (format == Format.JSON) {
                // An export may have any length. Only its items have a limit.
                pipe.transferTo(out);
            } else {
                out.write(pipe.readNBytes((MEBIBYTES_MAX << 20) + 1));
            }
        } catch (IOException failed) {
            Files.delete(copy);
            throw failed;
        }
        return new ImportSource(copy, true, format, given);
    }

    private static Format format(Given given, String fileName) {
        if (given.has("--flatten")) {
            return nestedFormat(given, fileName);
        }
        return switch (given.text("--format", formatOf(fileName))) {
            case "yaml" -> throw new CliException(ExitCode.USAGE, "--format yaml needs --flatten");
            case "json" -> Format.JSON;
            case "env" -> Format.ENV;
            case "properties" -> Format.PROPERTIES;
            default ->
                throw new CliException(
                        ExitCode.USAGE,
                        "--format takes json, yaml, env or properties, not '" + given.text("--format") + "'");
        };
    }

    private static Format nestedFormat(Given given, String fileName) {
        String format = given.text("--format", fileName.substring(fileName.lastIndexOf('.') + 1));
        return switch (format) {
            case "json", "jsonc" -> Format.NESTED_JSON;
            case "yaml", "yml" -> Format.YAML;
            default -> {
                if (given.has("--format") || format.equals("env") || format.equals("properties")) {
                    throw new CliException(
                            ExitCode.USAGE, "--flatten is for the formats json and yaml, not '" + format + "'");
                }
                yield Format.YAML;
            }
        };
    }

    private static String formatOf(String fileName) {
        if (fileName.endsWith(".properties")) {
            return "properties";
        }
        boolean json = fileName.endsWith(".json") || fileName.endsWith(".jsonl");
        return !json && (fileName.endsWith(".env") || fileName.startsWith(".env.")) ? "env" : "json";
    }

    static IOException unknownFormat() {
        return new IOException("its format is not known. Accepted are a folder of files, .env and .properties files"
                + " (under another name or from a pipe: --format env or --format properties), lines such as"
                + " {\"key\":\"a\",\"text\":\"b\"}, and the output of `ashlar export`, `etcdctl get -w json` and"
                + " `consul kv export`. YAML and nested JSON need --flatten, and UTF-16 needs a byte order mark."
                + " To store a whole file as one value, use `ashlar put KEY @FILE`");
    }

    /**
     * Whether the input is in a JSON export format of Ashlar, etcd or Consul. Exported keys already include their
     * prefix, such as {@code app/}, so they need no {@code --prefix}.
     */
    public boolean isExport() {
        return format == Format.JSON;
    }

    /**
     * Reads the whole input, and passes each valid put or delete to {@code sink}. Invalid ones do not stop the reading;
     * the returned {@code Items} has their count and error messages.
     *
     * @throws IOException when the input as a whole is unusable: unreadable, of unknown format, empty or incomplete
     */
    public Items read(Sink sink) throws IOException, InterruptedException {
        Items items = new Items(prefix, sink);
        boolean complete = false;
        if (format == Format.FOLDER) {
            Folder.read(path, items);
        } else {
            try (InputStream in = new BufferedInputStream(Files.newInputStream(path), 1 << 16)) {
                refuseBackups(in);
                switch (format) {
                    case ENV -> DotEnv.read(text(in), items);
                    case PROPERTIES -> JavaProperties.read(in, items);
                    case YAML -> DottedKeys.put(YamlTree.read(text(in)), items);
                    case NESTED_JSON -> DottedKeys.put(JsonTree.read(text(in)), items);
                    default -> complete = JsonExport.read(in, items, allowsEmpty);
                }
            }
        }
        if (items.valid() + items.invalid() == 0 && !complete && !allowsEmpty) {
            throw new IOException("it has no keys. If another command produced it, check that the command succeeded;"
                    + " if it is meant to be empty, add --allow-empty");
        }
        return items;
    }

    private static String text(InputStream in) throws IOException {
        String text = TextFile.read(in, MEBIBYTES_MAX);
        Flaw.refuse(IN_TEXT, text);
        return text;
    }

    private static void refuseBackups(InputStream in) throws IOException {
        in.mark(PEEK_BYTES);
        byte[] start = in.readNBytes(PEEK_BYTES);
        in.reset();
        if (new String(start, StandardCharsets.ISO_8859_1).startsWith("ASHLARBK")) {
            throw new IOException("this is a backup, which `ashlar restore` puts into an empty cluster");
        }
        if (EtcdSnapshot.begins(start)) {
            throw new IOException(EtcdSnapshot.ADVICE);
        }
    }

    @Override
    public void close() throws IOException {
        if (temporary) {
            Files.delete(path);
        }
    }
}
