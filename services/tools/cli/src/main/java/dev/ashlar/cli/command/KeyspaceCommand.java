package dev.ashlar.cli.command;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.output.KeyspaceLine;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.output.Size;
import dev.ashlar.cli.output.Table;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;
import dev.ashlar.common.query.Sizes;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar keyspace}: lists, creates, compacts and deletes keyspaces. */
public final class KeyspaceCommand implements Command {
    private static final String PATH = "/v1/keyspaces";
    private static final List<String> LIMITS = List.of("quota_bytes", "requests_per_s");

    @Override
    public Syntax syntax() {
        return new Syntax("keyspace", "List, create, compact or delete keyspaces.")
                .description(
                        "Each keyspace behaves as a separate etcd. Clients select it by the first label of the host name, as"
                                + " in http://team-a.ashlar.svc:2379. For an existing keyspace, create changes the limits"
                                + " that are given and keeps the others.")
                .argument("ACTION", "ls, create, compact or delete.")
                .optional("NAME", "Lower-case letters, digits and '-'.")
                .option(
                        "--quota",
                        "SIZE",
                        "With create: refuse writes beyond this size, such as 2GiB; 0 for no limit. A new keyspace has 128MiB.")
                .option(
                        "--rate",
                        "N",
                        "With create: limit of requests per second at each store; 0 for the default of 5000.")
                .option(
                        "--retention",
                        "KEEP",
                        "With create: history to keep, such as 72h or 10000rev; 0 for all; none for the stores' setting. A"
                                + " new keyspace has 1h.")
                .examples(
                        "  ashlar keyspace create team-a --quota 2GiB --rate 500 --retention 30m",
                        "  ashlar keyspace ls",
                        "  ashlar keyspace compact team-a              frees replaced and deleted values",
                        "  ashlar keyspace delete team-a               with all its keys");
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        String action = given.text("ACTION");
        String name = given.text("NAME");
        if (action.equals("ls") != (name == null)) {
            throw new CliException(
                    ExitCode.USAGE, action.equals("ls") ? "ls takes no NAME" : "give the NAME of the keyspace");
        }
        if (!action.equals("create") && (given.has("--quota") || given.has("--rate") || given.has("--retention"))) {
            throw new CliException(
                    ExitCode.USAGE, "--quota, --rate and --retention are only for create; nothing was changed");
        }
        switch (action) {
            case "ls" -> list(session);
            case "create" -> create(session, name, given);
            case "compact" ->
                change(session, "POST", PATH + "/" + Paths.encoded(name) + "/compact", name + " compacted");
            case "delete" -> change(session, "DELETE", PATH + "/" + Paths.encoded(name), name + " deleted");
            default -> throw new CliException(ExitCode.USAGE, "'" + action + "' is not ls, create, compact or delete");
        }
        return ExitCode.OK.number();
    }

    /**
     * Creates or updates a keyspace. The API sets the storage quota and the rate limit together, so the current value
     * is fetched for a limit that the user omits.
     */
    private static void create(Session session, String name, Given given) throws InterruptedException {
        Map<String, String> query = new TreeMap<>();
        if (given.has("--quota")) {
            query.put("quota_bytes", Long.toString(bytes(given.text("--quota"))));
        }
        if (given.has("--rate")) {
            query.put("requests_per_s", Integer.toString(given.whole("--rate")));
        }
        if (query.size() < LIMITS.size()) {
            for (JsonValue keyspace : keyspaces(session)) {
                if (keyspace.path("name").asText().equals(name)) {
                    LIMITS.forEach(limit ->
                            query.putIfAbsent(limit, keyspace.path(limit).asText("0")));
                }
            }
        }
        if (given.has("--retention")) {
            query.put("retention", given.text("--retention"));
        }
        change(session, "PUT", PATH + "/" + Paths.encoded(name) + Paths.query(query), name + " is ready");
    }

    private static JsonValue keyspaces(Session session) throws InterruptedException {
        return JsonValue.of(session.stores().ask(Call.get(PATH))).path("keyspaces");
    }

    private static void change(Session session, String method, String path, String done) throws InterruptedException {
        var unused = session.stores().ask(new Call(method, path, Map.of(), Optional.empty()));
        if (session.output() != OutputFormat.json) {
            session.terminal().out().println(done);
        }
    }

    private static void list(Session session) throws InterruptedException {
        Table table = new Table("KEYSPACE", "SIZE", "QUOTA", "USED", "RATE", "REVISION", "RETENTION", "APPLY", "STATE");
        for (JsonValue keyspace : keyspaces(session)) {
            if (session.output() == OutputFormat.json) {
                session.terminal().out().println(keyspace);
            } else {
                long quota = keyspace.path("quota_bytes").asLong();
                long rate = keyspace.path("requests_per_s").asLong();
                String retention = keyspace.path("retention").asText("0");
                table.row(
                        keyspace.path("name").asText(),
                        Size.of(keyspace.path("bytes").asLong()),
                        quota == 0 ? "-" : Size.of(quota),
                        quota == 0 ? "-" : KeyspaceLine.percentUsed(keyspace) + " %",
                        rate == 0 ? "-" : rate + "/s",
                        keyspace.path("revision").asText(),
                        retention.equals("0") ? "-" : retention,
                        applyTime(keyspace),
                        keyspace.path("state").asText("-"));
            }
        }
        if (session.output() != OutputFormat.json) {
            table.print(session.terminal().out());
        }
    }

    private static String applyTime(JsonValue keyspace) {
        long ms = keyspace.path("apply_ms").asLong();
        return ms == 0 ? "-" : keyspace.path("apply_percent").asLong() + " % (" + ms + " ms)";
    }

    private static long bytes(String size) {
        return Sizes.bytes(size)
                .orElseThrow(() -> new CliException(
                        ExitCode.USAGE,
                        "--quota takes a size such as 500MiB or 2GiB, not '" + size + "'; nothing was changed"));
    }
}
