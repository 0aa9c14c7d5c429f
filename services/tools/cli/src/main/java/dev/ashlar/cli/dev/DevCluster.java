package dev.ashlar.cli.dev;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.dev.DevDirectory.Survivor;
import dev.ashlar.cli.output.Counted;
import dev.ashlar.common.disk.FileTree;
import dev.ashlar.launch.Programs;
import dev.ashlar.launch.Service;

/**
 * One run of {@code ashlar dev}: checks the ports and existing data, starts the cluster, prints usage hints, and stops
 * it.
 */
public final class DevCluster {
    private static final long SURVIVOR_SECONDS_MAX = 25;

    private final DevOptions options;
    private final DevDirectory directory;
    private final PrintStream out;
    private volatile boolean hasEnded;

    public DevCluster(DevOptions options, DevDirectory directory, PrintStream out) {
        this.options = options;
        this.directory = directory;
        this.out = out;
    }

    /** Runs the cluster until Ctrl-C or SIGTERM. All its processes are stopped before the JVM exits. */
    public void run(Map<Service, List<String>> programs, boolean fresh) throws IOException, InterruptedException {
        awaitSurvivors();
        try (PortClaim _ = PortCheck.claim(options)) {
            supervise(programs, fresh);
        }
    }

    private void supervise(Map<Service, List<String>> programs, boolean fresh)
            throws IOException, InterruptedException {
        boolean found = useData(fresh);
        declareKeyspaces();
        out.println("Ashlar: " + Counted.of(options.stores(), "store") + ", "
                + Counted.of(options.coordinators(), "coordinator") + ", " + Counted.of(options.shards(), "shard")
                + "; " + (found ? "data of an earlier run" : "new data")
                + " in "
                + options.data() + ", logs in " + options.data().resolve("logs"));
        Supervisor supervisor = new Supervisor(options, ProcessPlan.of(options, programs), directory, out);
        Thread atEnd = new Thread(() -> stopAtEnd(supervisor), "stop");
        Runtime.getRuntime().addShutdownHook(atEnd);
        try {
            supervisor.run(() -> ready(supervisor));
        } finally {
            hasEnded = true;
            supervisor.stop();
        }
    }

    /**
     * Writes an empty file named after each {@code --keyspace} into the stores' {@code ASHLAR_KEYSPACES_DIR}. The
     * stores create a keyspace for each file there, and report ready only once all exist, so a container's readiness
     * probe also waits for the keyspaces.
     */
    private void declareKeyspaces() throws IOException {
        FileTree.delete(options.keyspacesDir());
        for (String name : options.keyspaces()) {
            Files.writeString(Files.createDirectories(options.keyspacesDir()).resolve(name), "");
        }
    }

    /**
     * Shutdown hook that stops the cluster. It exits with 0, since Ctrl-C or SIGTERM is the normal way to stop. If an
     * error has already ended the run, the hook does nothing, so that the process keeps that error's exit code.
     */
    private void stopAtEnd(Supervisor supervisor) {
        if (hasEnded) {
            return;
        }
        out.println();
        out.println("Stopping; the data stays in " + options.data());
        try {
            supervisor.stop();
            directory.close();
        } catch (IOException e) {
            out.println("ashlar: " + e);
        }
        out.flush();
        Runtime.getRuntime().halt(ExitCode.OK.number());
    }

    /**
     * Waits until the servers left behind by a killed {@code ashlar dev} have exited. That run's watchdog process
     * ({@link Guard}) is already stopping them.
     */
    private void awaitSurvivors() throws IOException, InterruptedException {
        List<Survivor> survivors = directory.survivors();
        if (survivors.isEmpty()) {
            return;
        }
        out.println("Waiting for processes of an earlier run to stop: " + names(survivors));
        CompletableFuture<Void> gone = CompletableFuture.allOf(
                survivors.stream().map(s -> s.process().onExit()).toArray(CompletableFuture[]::new));
        try {
            gone.get(SURVIVOR_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (TimeoutException | ExecutionException e) {
            List<Survivor> left = directory.survivors();
            if (!left.isEmpty()) {
                String pids = String.join(
                        " ",
                        left.stream().map(s -> Long.toString(s.process().pid())).toList());
                throw new CliException(
                        ExitCode.REFUSED,
                        "the data is still locked by " + names(left)
                                + ", whose `ashlar dev` is gone. Stop them with: kill " + pids);
            }
        }
    }

    private static String names(List<Survivor> survivors) {
        return String.join(
                ", ",
                survivors.stream()
                        .map(s -> s.name() + " (pid " + s.process().pid() + ")")
                        .toList());
    }

    /**
     * Prepares the data directory for the requested numbers of processes and shards. Returns whether the data of an
     * earlier {@code ashlar dev} is reused.
     */
    private boolean useData(boolean fresh) throws IOException {
        if (fresh) {
            directory.deleteData();
        }
        DevLayout wanted = DevLayout.of(options);
        DevLayout made = directory.layout().orElse(null);
        if (made == null) {
            directory.write(wanted);
            return false;
        }
        DevLayout.Verdict verdict = made.judge(wanted);
        verdict.refusal().ifPresent(why -> {
            throw new CliException(ExitCode.REFUSED, why);
        });
        verdict.notes().forEach(note -> out.println("Note: " + note + "."));
        directory.write(made.grownTo(wanted));
        return true;
    }

    private void ready(Supervisor supervisor) {
        List<String> stores = options.storeUrls();
        out.println();
        out.println(String.format(
                Locale.ROOT, "Ready after %.1f s.", supervisor.since().toMillis() / 1000.0));
        out.println();
        out.println("  stores        " + String.join("  ", stores));
        out.println("  coordinators  " + String.join("  ", options.coordinatorUrls()));
        if (options.etcd()) {
            out.println("  etcd's API    " + String.join("  ", options.etcdAddresses()));
        }
        if (!options.keyspaces().isEmpty()) {
            out.println("  keyspaces     " + String.join("  ", options.keyspaces()));
        }
        out.println("  health        http://127.0.0.1:"
                + options.ports().of(Service.STORE, 0).management() + "/q/health   (metrics: /q/metrics)");
        out.println("  dashboard     " + options.coordinatorUrls().getFirst() + "/");
        out.println();
        out.println("Try:");
        out.println("  curl -X PUT " + stores.getFirst() + "/v1/kv/hello -d world");
        out.println("  curl " + stores.get(1 % stores.size()) + "/v1/kv/hello");
        out.println("  curl " + stores.getLast() + "/v1/cluster");
        out.println();
        out.println("or in another terminal");
        if (options.ports().offset() != 0) {
            out.println("  export ASHLAR_ENDPOINT=" + stores.getFirst());
        }
        out.println("  " + Programs.find().commandLine() + " status");
        if (options.stores() > 2) {
            out.println("  " + Programs.find().commandLine()
                    + " status --watch    then `kill` the pids of two stores: one waits for the other");
        }
        out.println();
        out.println("Ctrl-C stops everything; the next run finds the data.");
        out.flush();
    }
}
