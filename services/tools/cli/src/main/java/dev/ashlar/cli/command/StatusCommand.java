package dev.ashlar.cli.command;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.output.ClusterJson;
import dev.ashlar.cli.output.ClusterTables;
import dev.ashlar.cli.output.KeyspaceLine;
import dev.ashlar.cli.output.OutputFormat;
import dev.ashlar.cli.output.ValuePreview;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Problem;
import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;

/** {@code ashlar status}: shows the shards, stores and coordinators, and the cluster's health. */
public final class StatusCommand implements Command {
    private enum Keys {
        NOT_CLOSED,
        CLOSED,
        UNKNOWN
    }

    private Session root;
    private boolean check;

    @Override
    public Syntax syntax() {
        return new Syntax("status", "Show shards, stores and coordinators, and whether all is well.")
                .flag(
                        "--check",
                        "Exit code 1 unless the health is ok, the cluster's keys are open, no keyspace is full, all quotas"
                                + " and logins are valid, no backup is overdue, and no certificate is about to expire.")
                .flag("-w, --watch", "A live view of processes, versions and the last 15 minutes, until Ctrl-C.")
                .option("--frames", "N", "With --watch: end after N frames.")
                .footer(
                        "In the table of shards:",
                        "  L leads the shard · F follows and votes · l learns (does not vote) · ! its store is down · ? no leader",
                        "",
                        "Examples:",
                        "  ashlar status",
                        "  ashlar status --watch",
                        "  ashlar status --watch --frames 1     the live view once",
                        "  ashlar status --check && echo all is well");
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        root = session;
        check = given.has("--check");
        Long frames = given.number("--frames");
        if (frames != null && (frames < 1 || !given.has("--watch"))) {
            throw new CliException(ExitCode.USAGE, "--frames takes a number from 1, and needs --watch");
        }
        if (given.has("--watch")) {
            if (check) {
                throw new CliException(ExitCode.USAGE, "--check and --watch exclude each other");
            }
            return new StatusWatch(session)
                    .run(frames == null ? Long.MAX_VALUE : frames)
                    .number();
        }
        Answer response = root.stores().ask(Call.get("/v1/cluster?live=true"));
        ClusterView view = ClusterJson.view(JsonValue.of(response));
        boolean json = root.output() == OutputFormat.json;
        JsonValue keyspaces = json && !check ? JsonValue.NOTHING : keyspaces(response.from());
        List<String> keyspaceProblems = KeyspaceLine.problems(keyspaces);
        Keys keys = KeyspaceLine.isClusterClosed(keyspaces) ? Keys.CLOSED : Keys.NOT_CLOSED;
        if (keys != Keys.CLOSED
                && (check || !json)
                && "ok".equals(view.health())
                && !KeyspaceLine.isMigrating(keyspaces)) {
            keys = probeKeys(response.from());
        }
        boolean isClosed = keys == Keys.CLOSED;
        List<String> failingWarnings = view.warnings().stream()
                .filter(warning -> ClusterView.FAILING_WARNINGS.stream().anyMatch(warning::startsWith))
                .toList();
        if (json) {
            root.terminal().out().println(JsonValue.of(response));
            Stream.of(
                            keyspaceProblems,
                            failingWarnings,
                            isClosed ? List.of(KeyspaceLine.CLUSTER_CLOSED) : List.<String>of())
                    .flatMap(List::stream)
                    .forEach(problem -> root.terminal().err().println("ashlar: " + ValuePreview.printable(problem)));
        } else {
            ClusterTables.print(view, KeyspaceLine.of(keyspaces), root.terminal());
            print("problems of keyspaces", keyspaceProblems);
            print("keyspaces that can fill the disks", KeyspaceLine.diskWarnings(keyspaces, view.stores()));
            print(
                    "unfinished restores, which stop every backup",
                    isClosed ? List.of(KeyspaceLine.CLUSTER_CLOSED) : KeyspaceLine.unfinishedRestores(keyspaces));
        }
        if (keys == Keys.UNKNOWN) {
            root.terminal()
                    .err()
                    .println("ashlar: cannot tell whether the keys are open: a read from " + response.from()
                            + " failed or got no response. Try again, or ask another store.");
        }
        boolean isWell = "ok".equals(view.health())
                && keyspaceProblems.isEmpty()
                && failingWarnings.isEmpty()
                && keys == Keys.NOT_CLOSED;
        return (check && !isWell ? ExitCode.NO : ExitCode.OK).number();
    }

    /** Whether any shard's keys are closed. The list of keyspaces knows only shard 0, and not every token may read it. */
    private Keys probeKeys(URI server) throws InterruptedException {
        try {
            Answer response = root.stores().once(server, Call.get("/v1/kv?keys_only=true&limit=1"));
            // A token that may not list keys can still check the cluster.
            if (response.status() < 500) {
                return Keys.NOT_CLOSED;
            }
            return Problem.of(response).code().equals(ErrorCode.RESTORING.code()) ? Keys.CLOSED : Keys.UNKNOWN;
        } catch (IOException silent) {
            return Keys.UNKNOWN;
        }
    }

    private void print(String heading, List<String> lines) {
        if (!lines.isEmpty()) {
            root.terminal().out().println("\n" + heading + ":");
            lines.forEach(line -> root.terminal().out().println("  - " + ValuePreview.printable(line)));
        }
    }

    /** Fetches the list of keyspaces. Returns {@link JsonValue#NOTHING} if the request fails or is forbidden. */
    private JsonValue keyspaces(URI server) throws InterruptedException {
        try {
            Answer response = root.stores().once(server, Call.get("/v1/keyspaces"));
            return response.ok() ? JsonValue.of(response) : JsonValue.NOTHING;
        } catch (IOException silent) {
            return JsonValue.NOTHING;
        }
    }
}
