package dev.ashlar.acceptance.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import dev.ashlar.launch.LocalProcess;
import dev.ashlar.launch.Ports;
import dev.ashlar.launch.Programs;
import dev.ashlar.launch.Service;

/**
 * A store or coordinator process that tests can kill, freeze and restart. One thread injects the faults; queries are
 * thread-safe.
 */
public final class ServerProcess extends LocalProcess {
    private static final int STOP_SECONDS_MAX = 120;

    private final Ports ports;
    private volatile boolean frozen;

    ServerProcess(String name, Ports ports, List<String> command, Map<String, String> environment, Path log) {
        super(name, command, environment, log);
        this.ports = ports;
    }

    /**
     * This process with changed settings, to replace it once it has ended. The result is not started, and the test must
     * stop it.
     */
    public ServerProcess with(Map<String, String> changed) {
        Map<String, String> settings = new HashMap<>(environment());
        settings.putAll(changed);
        return new ServerProcess(name(), ports, command(), settings, log());
    }

    /** A copy of this process with other ports and settings. The result is not started, and the test must stop it. */
    public ServerProcess twin(String twinName, Map<String, String> changed) {
        Ports other = FreePorts.take();
        Map<String, String> settings = new HashMap<>(environment());
        settings.put("ASHLAR_PEER_PORT", Integer.toString(other.peer()));
        settings.put("QUARKUS_HTTP_PORT", Integer.toString(other.http()));
        settings.put("QUARKUS_MANAGEMENT_PORT", Integer.toString(other.management()));
        settings.putAll(changed);
        return new ServerProcess(twinName, other, command(), settings, log().resolveSibling(twinName + ".log"));
    }

    /**
     * This process with the same ports and an additional system property for its next start, as a JVM or as a native
     * executable.
     */
    public ServerProcess with(String property) {
        List<String> changed = new ArrayList<>(command());
        changed.add(1, "-D" + property);
        return new ServerProcess(name(), ports, changed, environment(), log());
    }

    /** The data directory. */
    public Path dataDir() {
        return Path.of(environment().get("ASHLAR_DATA_DIR"));
    }

    public Ports ports() {
        return ports;
    }

    /** A port for {@code ASHLAR_ETCD_PORT}, which tests may set. */
    public int etcdPort() {
        return etcdPort(ports.http());
    }

    /** As {@link #etcdPort()}, for settings: they know the port of the API. */
    public static int etcdPort(int http) {
        return http + 3;
    }

    public boolean isStore() {
        return name().startsWith("store-");
    }

    @Override
    public void start() {
        super.start();
        frozen = false;
    }

    /** Starts the process from another build, as an upgrade or a rollback does. Later starts use that build, too. */
    public void startFrom(Programs build) {
        command(ServiceCommand.of(build, isStore() ? Service.STORE : Service.COORDINATOR, Settings.Start.FAST));
        start();
    }

    /** Whether the process can answer: it is alive and not frozen. */
    public boolean isRunning() {
        return isAlive() && !frozen;
    }

    /**
     * Sends SIGTERM twice, so that the process does not wait for others. Returns its exit code, or -1 when it had to be
     * killed.
     */
    public int terminateNow() {
        askToStop();
        for (int again = 0; again < STOP_SECONDS_MAX && isAlive(); again++) {
            try {
                process().waitFor(1, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                break;
            }
            askToStop();
        }
        return awaitExit(1);
    }

    /** Sends SIGTERM. Returns the exit code, or -1 when the process had to be killed. */
    public int terminate() {
        return stop(STOP_SECONDS_MAX);
    }

    /** Sends SIGSTOP: the process neither answers nor closes connections. */
    public void freeze() {
        signal("STOP");
        frozen = true;
    }

    /** Sends SIGCONT. */
    public void thaw() {
        signal("CONT");
        frozen = false;
    }

    /** Whether the log of this process, of any start, contains a text. */
    public boolean logContains(String text) {
        try (Stream<String> lines = Files.lines(log(), StandardCharsets.ISO_8859_1)) {
            return lines.anyMatch(line -> line.contains(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void signal(String signal) {
        try {
            Process kill = new ProcessBuilder("kill", "-" + signal, Long.toString(pid()))
                    .inheritIO()
                    .start();
            if (kill.onExit().join().exitValue() != 0) {
                throw new IllegalStateException("kill -" + signal + " of " + name() + " failed");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
