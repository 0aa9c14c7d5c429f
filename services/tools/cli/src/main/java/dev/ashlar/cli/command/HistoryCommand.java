package dev.ashlar.cli.command;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.output.Table;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;
import dev.ashlar.common.Limits;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar history}: shows the earlier values of a key. */
public final class HistoryCommand implements Command {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ssXXX").withZone(ZoneId.systemDefault());

    @Override
    public Syntax syntax() {
        return new Syntax("history", "Show the latest changes of a key, or one of its earlier values.")
                .description(
                        "The cluster keeps the changes of the last hour, or fewer under a heavy write load. A keyspace"
                                + " keeps those since its last compaction.")
                .argument("KEY", "The key; it may have been deleted.")
                .flag("--deleted", "List the keys that begin with KEY and were deleted.")
                .option("--limit", "N", "Only the newest N changes, at most " + Limits.KEY_CHANGES_MAX + ".")
                .otherwise("20")
                .option("--at", "REVISION", "Only the value that the key had at this revision, unchanged.")
                .flag("--previous", "Only the value that the last change, or the last up to --at, replaced or deleted.")
                .examples(
                        "  ashlar history app/config",
                        "  ashlar history app/ --deleted",
                        "  ashlar history app/config --previous > old.txt",
                        "  ashlar history app/config --at 1041 | ashlar put app/config -    go back to that value");
    }

    @Override
    public boolean usesKeyspace() {
        return true;
    }

    @Override
    public int run(Session root, Given given) throws InterruptedException {
        String key = given.text("KEY");
        Long at = given.number("--at");
        boolean previous = given.has("--previous");
        Arguments.exclude(given, "--deleted", "--previous", "--at");
        Arguments.exclude(given, "--limit", "--previous", "--at");
        if (given.has("--deleted")) {
            deleted(root, key, given.text("--limit"));
            return ExitCode.OK.number();
        }
        Map<String, String> query = new LinkedHashMap<>();
        query.put("key", key);
        query.put("limit", at == null && !previous ? given.text("--limit") : "1");
        if (previous) {
            query.put("previous", "true");
        }
        if (at != null) {
            query.put("to", at.toString());
        }
        JsonValue history = JsonValue.of(root.stores().ask(Call.get("/v1/history" + Paths.query(query))));
        if (previous) {
            replaced(root, history);
        } else if (at != null) {
            value(root, history, at);
        } else {
            list(root, history);
        }
        return ExitCode.OK.number();
    }

    private static void deleted(Session root, String prefix, String limit) throws InterruptedException {
        Table table = new Table("TIME", "KEY");
        boolean any = false;
        boolean more = false;
        for (int shard = 0, shards = 1; shard < shards; shard++) {
            Map<String, String> query = new LinkedHashMap<>();
            query.put("prefix", prefix);
            query.put("deleted", "true");
            query.put("limit", limit);
            query.put("shard", Integer.toString(shard));
            JsonValue part = JsonValue.of(root.stores().ask(Call.get("/v1/history" + Paths.query(query))));
            shards = (int) part.path("shards").asLong();
            more |= part.path("more").asBoolean();
            for (JsonValue change : part.path("items")) {
                any = true;
                if (root.output() == OutputFormat.json) {
                    root.terminal().out().println(change);
                } else {
                    table.row(
                            time(change.path("at_ms")),
                            ValuePreview.printable(change.path("key").asText()));
                }
            }
        }
        if (!any) {
            root.terminal().err().println("no deletion is remembered");
        } else if (root.output() != OutputFormat.json) {
            table.print(root.terminal().out());
        }
        if (more) {
            root.terminal().err().println("there are older ones: --limit takes up to " + Limits.KEY_CHANGES_MAX);
        }
    }

    private static void value(Session root, JsonValue history, long at) {
        if (history.path("items").size() == 0) {
            throw new CliException(
                    ExitCode.NO,
                    "not_found: the value at revision " + at
                            + " is not remembered. `ashlar history` lists those that are.");
        }
        JsonValue change = history.path("items").iterator().next();
        if (!change.path("event").asText().equals("put")) {
            throw new CliException(ExitCode.NO, "not_found: there was no such key at revision " + at + ".");
        }
        write(root, change);
    }

    private static void replaced(Session root, JsonValue history) {
        JsonValue changes = history.path("items");
        if (changes.size() == 0 || !changes.iterator().next().has("previous")) {
            throw new CliException(
                    ExitCode.NO,
                    "not_found: the change created the key, or the value that it replaced is not remembered.");
        }
        write(root, changes.iterator().next().path("previous"));
    }

    private static void write(Session root, JsonValue version) {
        byte[] value = Base64.getDecoder().decode(version.path("value").asText());
        root.terminal().out().write(value, 0, value.length);
    }

    private static void list(Session root, JsonValue history) {
        Table table = new Table("TIME", "REVISION", "CHANGE", "VALUE");
        for (JsonValue change : history.path("items")) {
            if (root.output() == OutputFormat.json) {
                root.terminal().out().println(change);
            } else {
                table.row(
                        time(change.path("at_ms")),
                        change.path("revision").asText(),
                        change.path("event").asText(),
                        ValuePreview.of(
                                Base64.getDecoder().decode(change.path("value").asText(""))));
            }
        }
        if (history.path("items").size() == 0) {
            root.terminal()
                    .err()
                    .println("no change of this key is remembered"
                            + (history.path("since_ms").asLong() == 0
                                    ? ""
                                    : "; the oldest of any key is of " + time(history.path("since_ms"))));
        } else if (root.output() != OutputFormat.json) {
            table.print(root.terminal().out());
        }
        if (history.path("more").asBoolean()) {
            root.terminal()
                    .err()
                    .println("there are older ones: --limit takes up to " + Limits.KEY_CHANGES_MAX
                            + ", and --at finds a single one");
        }
    }

    /** A keyspace has no time for the changes before data format 5. */
    private static String time(JsonValue ms) {
        return ms.asLong() == 0 ? "-" : TIME.format(Instant.ofEpochMilli(ms.asLong()));
    }
}
