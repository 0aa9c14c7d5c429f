package dev.ashlar.cli.command;

import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.output.OutputLines;
import dev.ashlar.cli.output.Table;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.KeyPage;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar ls}: lists keys in order, holding only one page in memory at a time. */
public final class LsCommand implements Command {
    private Table table;
    private Session root;
    private boolean keysOnly;
    private boolean ttl;

    @Override
    public Syntax syntax() {
        return new Syntax("ls", "List keys in order, over all shards.")
                .optional("PREFIX", "Only keys that start with it.")
                .option("--limit", "N", "At most N keys. Default: all.")
                .option("--from", "KEY", "Start at this key.")
                .option("--to", "KEY", "Stop before this key.")
                .flag("--reverse", "From the last key to the first.")
                .flag("--keys-only", "Only keys, one per line.")
                .flag("--ttl", "Also show the remaining TTL of each key, or of its lease.")
                .option("--contains", "TEXT", "Only keys that contain this text; scans every key below PREFIX.")
                .option("--value", "TEXT", "Only keys whose value contains this text; reads every value below PREFIX.")
                .flag(
                        "--folders",
                        "List one level below PREFIX, like a directory: deeper keys are grouped, as in app/db/.")
                .flag("--count", "Only print the number of keys.")
                .flag(KeyPages.SKIP, KeyPages.SKIP_HELP)
                .flag(KeyPages.NO_SNAPSHOT, KeyPages.NO_SNAPSHOT_HELP)
                .habit("prefix", "the prefix is an argument: `ashlar ls PREFIX`")
                .habit("grep", "to search keys, use --contains; to search values, use --value")
                .habit("recurse", "everything below PREFIX is listed already")
                .habit("separator", "to list one level, use --folders")
                .examples(
                        "  ashlar ls app/                               everything below app/",
                        "  ashlar ls app/ --folders                     what is directly below app/",
                        "  ashlar ls app/ --count",
                        "  ashlar ls app/ --contains url                keys below app/ with url in their names",
                        "  ashlar ls --from b --to d --limit 20         keys from b (included) to d (not included)",
                        "  ashlar ls app/ --value postgres              keys below app/ with postgres in their values",
                        "  ashlar ls app/ -o json | jq -r .text         one object per line; value is base64, text as it is");
    }

    @Override
    public boolean usesKeyspace() {
        return true;
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        root = session;
        keysOnly = given.has("--keys-only");
        ttl = given.has("--ttl");
        table = ttl
                ? new Table("KEY", "REVISION", "TTL", "BYTES", "VALUE")
                : new Table("KEY", "REVISION", "BYTES", "VALUE");
        Long limit = given.number("--limit");
        if (limit != null && limit < 1) {
            throw new CliException(ExitCode.USAGE, "--limit takes a number from 1, not " + limit);
        }
        boolean folders = given.has("--folders");
        boolean count = given.has("--count");
        if (folders && (given.has("--reverse") || given.has("--from") || given.has("--to"))) {
            throw new CliException(ExitCode.USAGE, "--folders can be combined only with PREFIX and --limit");
        }
        Arguments.exclude(given, "--ttl", "--folders", "--count");
        if (root.output() == OutputFormat.table) {
            Arguments.exclude(given, "--ttl", "--keys-only");
        }
        String contains = given.text("--contains", "");
        String value = given.text("--value", "");
        if (!(contains + value).isEmpty() && (folders || limit != null)) {
            throw new CliException(
                    ExitCode.USAGE, "--contains and --value cannot be combined with --folders or --limit");
        }
        Map<String, String> query = new LinkedHashMap<>();
        put(query, "prefix", given.text("PREFIX"));
        put(query, "from", given.text("--from"));
        put(query, "to", given.text("--to"));
        put(query, "reverse", given.has("--reverse") ? "true" : null);
        put(query, "keys_only", (keysOnly || count || folders) && value.isEmpty() ? "true" : null);
        KeyPages pages = new KeyPages(root.stores(), query, folders ? null : limit, KeyPages.Allowed.by(given));
        if (folders) {
            return folders(new Folders(pages, given.text("PREFIX", "")), limit == null ? Long.MAX_VALUE : limit, count);
        }
        if (count && limit == null && (contains + value).isEmpty()) {
            return counted(pages.count());
        }
        long found = 0;
        for (List<KeyPage.Key> page = pages.next(); !page.isEmpty(); page = pages.next()) {
            List<KeyPage.Key> items = new ArrayList<>();
            for (KeyPage.Key item : page) {
                if (item.name().contains(contains)
                        && (value.isEmpty() || text(item).contains(value))) {
                    items.add(item);
                }
            }
            found += items.size();
            if (!count) {
                show(items);
            }
        }
        if (found == 0 && !count) {
            root.terminal().err().println("there is no such key");
        }
        return count ? counted(found) : ExitCode.OK.number();
    }

    /** Returns the value of a listed key as text, or "" if it is not valid UTF-8. */
    private static String text(KeyPage.Key item) {
        String text = ValuePreview.text(item.value());
        return text == null ? "" : text;
    }

    private int folders(Folders folders, long limit, boolean count) throws InterruptedException {
        long found = 0;
        OutputLines out = new OutputLines(root.terminal().out());
        while (found < limit) {
            List<String> names = folders.next().stream().limit(limit - found).toList();
            if (names.isEmpty()) {
                break;
            }
            found += names.size();
            if (!count) {
                boolean isJson = root.output() == OutputFormat.json;
                names.forEach(
                        name -> out.add(isJson ? JsonValue.line(Map.of("key", name)) : ValuePreview.printable(name)));
                out.flush();
                root.terminal().endUnread();
            }
        }
        return count ? counted(found) : ExitCode.OK.number();
    }

    private int counted(long found) {
        root.terminal()
                .out()
                .println(root.output() == OutputFormat.json ? JsonValue.line(Map.of("count", found)) : found);
        return ExitCode.OK.number();
    }

    private void show(List<KeyPage.Key> items) {
        OutputLines out = new OutputLines(root.terminal().out());
        for (KeyPage.Key item : items) {
            if (root.output() == OutputFormat.json) {
                out.add(json(item));
            } else if (keysOnly) {
                out.add(ValuePreview.printable(item.name()));
            } else {
                table.row(row(item));
            }
        }
        out.flush();
        table.print(root.terminal().out());
        root.terminal().endUnread();
    }

    /** The key as the API lists it, and with its value as text. */
    private String json(KeyPage.Key item) {
        String text = text(item);
        return JsonValue.line(JsonValue.object(
                "key",
                item.name(),
                "value",
                item.hasValue() ? Base64.getEncoder().encodeToString(item.value()) : null,
                "revision",
                item.revision() == 0 ? null : item.revision(),
                "content_type",
                item.contentType().isEmpty() ? null : item.contentType(),
                item.isLeased() ? "lease_expires_in_ms" : "expires_in_ms",
                item.expires() ? item.expiresInMs() : null,
                "text",
                text.isEmpty() ? null : text));
    }

    private List<String> row(KeyPage.Key item) {
        String key = ValuePreview.printable(item.name());
        String revision = Long.toString(item.revision());
        String bytes = Integer.toString(item.value().length);
        String value = ValuePreview.of(item.value());
        return ttl
                ? List.of(key, revision, item.expires() ? Arguments.seconds(item.expiresInMs()) : "-", bytes, value)
                : List.of(key, revision, bytes, value);
    }

    private static void put(Map<String, String> query, String name, String value) {
        if (value != null) {
            query.put(name, value);
        }
    }
}
