package dev.ashlar.cli.command;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.Command;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.Session;
import dev.ashlar.cli.dev.DefaultEtcd;
import dev.ashlar.cli.dev.DevCluster;
import dev.ashlar.cli.dev.DevDirectory;
import dev.ashlar.cli.dev.DevLayout;
import dev.ashlar.cli.dev.DevOptions;
import dev.ashlar.cli.dev.PortPlan;
import dev.ashlar.cli.dev.ServicePrograms;
import dev.ashlar.common.syntax.Given;
import dev.ashlar.common.syntax.Syntax;
import dev.ashlar.launch.Service;

/** {@code ashlar dev}: runs a development cluster on this machine. */
public final class DevCommand implements Command {
    private Session root;
    private int stores;
    private int coordinators;
    private int shards;
    private Path data;
    private int portOffset;
    private boolean fresh;
    private boolean nativeExecutables;
    private boolean etcd;
    private boolean listenAll;
    private List<String> keyspaces;

    @Override
    public Syntax syntax() {
        return new Syntax("dev", "Start a cluster on this machine and keep it running until Ctrl-C.")
                .description(
                        "Stores and coordinators run as processes on 127.0.0.1; the data is kept for the next run.")
                .option("--stores", "N", "Default: 3.")
                .otherwise("3")
                .option("--coordinators", "N", "Default: 3.")
                .otherwise("3")
                .option("--shards", "N", "Fixed when the cluster is created. Default: 1, or that of the existing data.")
                .otherwise("1")
                .option("--data", "DIR", "Data and logs. Default: .ashlar.")
                .otherwise(".ashlar")
                .option(
                        "--port-offset",
                        "N",
                        "Moves all ports: stores 8080, 8090, 9000 + i, coordinators 8180, 8190, 9100 + i.")
                .otherwise("0")
                .list(
                        "-k, --keyspace",
                        "NAME",
                        "Declare a keyspace without a quota; the cluster is ready once it exists. May be repeated.")
                .flag(
                        "--etcd",
                        "Require etcd's API, on ports 2379 + i. Without it, a taken port or older data leaves the API off.")
                .flag(
                        "--listen-all",
                        "Listen on all addresses, as in a container. Anybody who connects has full access.")
                .flag("--fresh", "Delete the data of earlier runs first.")
                .flag("--native", "In a checkout: run native executables (services/*/target/*-runner) instead of jars.")
                .examples(
                        "  ashlar dev",
                        "  ashlar dev --keyspace shop                   with a keyspace for an application's tests",
                        "  ashlar dev --shards 6 --data .six            another cluster's data",
                        "  ashlar dev --port-offset 1000 --data .two    a second cluster next to the first",
                        "  ashlar dev --fresh                           delete the data of earlier runs",
                        "",
                        "ASHLAR_DEV_JAVA_OPTS is added to the JVM options of all processes, e.g. '-Xmx512m'.");
    }

    @Override
    public int run(Session session, Given given) throws InterruptedException {
        root = session;
        stores = given.whole("--stores");
        coordinators = given.whole("--coordinators");
        shards = given.whole("--shards");
        if (given.text("--data").isEmpty()) {
            // An empty path, as from an unset shell variable, would mean the current directory.
            throw new CliException(ExitCode.USAGE, "--data is empty, so nothing was started. Name a directory");
        }
        data = given.path("--data");
        portOffset = given.whole("--port-offset");
        fresh = given.has("--fresh");
        nativeExecutables = given.has("--native");
        etcd = given.has("--etcd");
        listenAll = given.has("--listen-all");
        keyspaces = given.texts("--keyspace");
        if (!keyspaces.isEmpty()
                && !root.terminal().variable("ASHLAR_KEYSPACES_DIR", "").isEmpty()) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--keyspace and ASHLAR_KEYSPACES_DIR exclude each other, so nothing was started. Add a file for the"
                            + " keyspace to that directory");
        }
        options();
        Map<Service, List<String>> programs = ServicePrograms.of(root.terminal(), nativeExecutables);
        try (DevDirectory directory = DevDirectory.open(data)) {
            if (!fresh && !given.has("--shards")) {
                shards = directory.layout().map(DevLayout::shards).orElse(shards);
            }
            DevOptions options = etcd
                    ? options()
                    : DefaultEtcd.add(options(), root.terminal().out());
            new DevCluster(options, directory, root.terminal().out()).run(programs, fresh);
            return ExitCode.OK.number();
        } catch (IOException e) {
            throw new CliException(ExitCode.REFUSED, data + " cannot be used: " + e);
        }
    }

    private DevOptions options() {
        try {
            return new DevOptions(
                    stores, coordinators, shards, data, new PortPlan(portOffset), etcd, listenAll, keyspaces);
        } catch (IllegalArgumentException e) {
            throw new CliException(ExitCode.USAGE, e.getMessage());
        }
    }
}
