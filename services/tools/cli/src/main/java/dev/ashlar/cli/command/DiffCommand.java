package dev.ashlar.cli.command;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.bulk.BulkItem;
import dev.ashlar.cli.bulk.ImportReader;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.output.Table;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.cli.syntax.Given;
import dev.ashlar.cli.syntax.Syntax;
import dev.ashlar.client.http.JsonValue;

/**
 * {@code ashlar diff}: what an import of a file would change. Memory: keys and previews of the file, and one page of
 * the cluster.
 */
public final class DiffCommand implements Command {
    /** What the file says about a key. {@code hash} is of the value, null when the key is deleted. */
    private record Wanted(String hash, int bytes, String preview, String contentType) {
        boolean isValue(byte[] value) {
            return sha256(value).equals(hash);
        }

        boolean isType(String there) {
            return contentType.isEmpty() || contentType.equals(there);
        }
    }

    /** So many rows are shown under columns of one width. */
    private static final int ROWS_MAX = 1_000;

    private final Table table = new Table("", "KEY", "BYTES", "VALUE");
    private Session root;
    private int differences;

    @Override
    public Syntax syntax() {
        return new Syntax("diff", "Compare a file of `ashlar export` with the cluster; exit code 1 when they differ.")
                .description("In the first column, - is what the cluster has and + what the file has. Times to live are"
                        + " not compared.")
                .argument("FILE", "What `ashlar import` takes; - is standard input.")
                .optional(
                        "PREFIX",
                        "Compare everything below it, also keys that the file does not have (an import leaves them as"
                                + " they are). Without it: the keys of the file.")
                .examples(
                        "  ashlar diff app.jsonl                        what an import would change",
                        "  ashlar diff app.jsonl app/                   what has changed below app/ since the export",
                        "  ashlar export app/ --context prod | ashlar diff - app/ --context staging");
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        root = session;
        String below = given.text("PREFIX");
        Map<String, Wanted> wanted = wanted(given.text("FILE"), below == null ? "" : below);
        if (below != null || !wanted.isEmpty()) {
            compare(wanted, below);
        }
        wanted.forEach((key, missing) -> {
            if (missing.hash != null) {
                tell("create", key, null, missing);
            }
        });
        table.print(root.terminal().out());
        return (differences > 0 ? ExitCode.NO : ExitCode.OK).number();
    }

    /** Takes from {@code wanted} what the cluster has. */
    private void compare(Map<String, Wanted> wanted, String below) throws InterruptedException {
        String prefix = below == null ? commonPrefix(wanted) : below;
        KeyPages pages = new KeyPages(root.stores(), prefix.isEmpty() ? Map.of() : Map.of("prefix", prefix), null);
        for (JsonValue items = pages.next(); items.size() > 0; items = pages.next()) {
            for (JsonValue item : items) {
                String key = item.path("key").asText();
                Wanted file = wanted.remove(key);
                if (file != null || below != null) {
                    compare(key, item, file);
                }
            }
        }
    }

    private void compare(String key, JsonValue item, Wanted file) {
        byte[] value = Base64.getDecoder().decode(item.path("value").asText());
        String type = item.path("content_type").asText();
        Wanted there = new Wanted("", value.length, ValuePreview.of(value), type);
        if (file == null) {
            tell("only_in_cluster", key, there, null);
        } else if (file.hash == null) {
            tell("delete", key, there, null);
        } else if (!file.isValue(value)) {
            tell("replace", key, there, file);
        } else if (!file.isType(type)) {
            tell("replace", key, typeOf(there), typeOf(file));
        }
    }

    private static Wanted typeOf(Wanted one) {
        return new Wanted(one.hash, one.bytes, "(" + ValuePreview.printable(one.contentType) + ")", one.contentType);
    }

    private void tell(String change, String key, Wanted there, Wanted file) {
        differences++;
        if (root.output() == OutputFormat.json) {
            root.terminal().out().println(JsonValue.line(JsonValue.object("key", key, "change", change)));
            return;
        }
        if (there != null) {
            table.row("-", ValuePreview.printable(key), Integer.toString(there.bytes), there.preview);
        }
        if (file != null) {
            table.row("+", ValuePreview.printable(key), Integer.toString(file.bytes), file.preview);
        }
        if (differences % ROWS_MAX == 0) {
            table.print(root.terminal().out());
        }
    }

    /** The keys of the file that begin with {@code below}; of a key that it names twice, the last line counts. */
    private Map<String, Wanted> wanted(String source, String below) {
        Map<String, Wanted> wanted = new LinkedHashMap<>();
        try (InputStream in = source.equals("-") ? root.terminal().in() : Files.newInputStream(Path.of(source))) {
            ImportReader reader = new ImportReader(in);
            for (BulkItem item = reader.next(); item != null; item = reader.next()) {
                if (item.key().startsWith(below)) {
                    byte[] value = item.value();
                    wanted.put(
                            item.key(),
                            new Wanted(
                                    item.deletes() ? null : sha256(value),
                                    value.length,
                                    ValuePreview.of(value),
                                    item.contentType()));
                }
            }
            return wanted;
        } catch (ImportReader.WrongItem wrong) {
            throw new CliException(ExitCode.REFUSED, wrong.getMessage() + "; nothing was compared");
        } catch (IOException failed) {
            throw new CliException(
                    ExitCode.REFUSED,
                    (source.equals("-") ? "standard input" : source) + " cannot be compared: "
                            + FileTrouble.of(failed));
        }
    }

    /** What all keys begin with: no more of the cluster is read. */
    private static String commonPrefix(Map<String, Wanted> wanted) {
        String common = null;
        for (String key : wanted.keySet()) {
            int same = 0;
            while (common != null
                    && same < Math.min(common.length(), key.length())
                    && common.charAt(same) == key.charAt(same)) {
                same++;
            }
            common = common == null ? key : key.substring(0, same);
        }
        boolean halved =
                common != null && !common.isEmpty() && Character.isHighSurrogate(common.charAt(common.length() - 1));
        return common == null ? "" : halved ? common.substring(0, common.length() - 1) : common;
    }

    private static String sha256(byte[] value) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(value));
        } catch (NoSuchAlgorithmException never) {
            throw new IllegalStateException(never);
        }
    }
}
