package dev.ashlar.acceptance.partial;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * One run of a cell, from a healthy cluster to a healthy cluster. In every cell:
 *
 * <ol>
 *   <li>No acknowledged write and no renewed lease is lost.
 *   <li>The healthy stores serve every kind of request again within {@link #OUTAGE_MAX}, also after a permitted stop.
 *   <li>No store leaves a request without a response for {@link #WAIT_MAX}.
 *   <li>The status names the process and the reason within {@link #STATUS_MAX}, and is never unavailable for that long.
 *   <li>Once the cause is gone, the cluster heals. The test only restarts processes that exit, as Kubernetes does.
 * </ol>
 */
final class CellRun {
    private static final Duration OUTAGE_MAX = Duration.ofSeconds(10);
    private static final Duration WAIT_MAX = Duration.ofSeconds(15);
    private static final Duration STATUS_MAX = Duration.ofSeconds(15);

    /** Longer than all bounds and the lease, so that the end of the fault hides no violation. */
    private static final Duration FAULT_LASTS = Duration.ofSeconds(18);

    /** The kubelet's first back-off. */
    private static final Duration RESTART_AFTER = Duration.ofSeconds(10);

    private static final Duration POLL = Duration.ofMillis(200);

    private final Cell cell;
    private final FaultyCluster cluster;
    private final StringJoiner figures = new StringJoiner(", ");
    private final List<String> violations = new ArrayList<>();

    /** Each problem that the status has shown, with the time of its first appearance. */
    private final Map<String, Long> shownNanos = new ConcurrentHashMap<>();

    /** The measured times, and all that went wrong. */
    record Result(String figures, List<String> violations) {}

    CellRun(Cell cell, FaultyCluster cluster) {
        this.cell = cell;
        this.cluster = cluster;
    }

    Result run() throws InterruptedException {
        cluster.awaitHealthy();
        cluster.local().awaitPreferredLeaders();
        Probe status = new Probe("the status", POLL, () -> cluster.status()
                .orElseThrow()
                .problems()
                .forEach(problem -> shownNanos.putIfAbsent(problem, System.nanoTime())));
        try (Clients clients = new Clients(cluster.local())) {
            awaitServed(clients);
            Roles roles = Roles.of(cell, cluster);
            figures.add(roles.sick().name());
            suffer(roles);
            try {
                heal(roles, clients);
            } finally {
                measure(roles, clients, status);
            }
            clients.stopAndCheck();
        } catch (IOException | RuntimeException | AssertionError failed) {
            violations.add(failed.toString());
        } finally {
            status.stop();
        }
        return new Result(figures.toString(), violations);
    }

    private void suffer(Roles roles) throws IOException, InterruptedException {
        shownNanos.clear();
        long startedNanos = System.nanoTime();
        try (Closeable _ = cell.fault().inject(cluster, roles)) {
            // A disk has no fault while it is being filled.
            long beganNanos = cell.fault() == Fault.FULL_DISK ? System.nanoTime() : startedNanos;
            if (cell.victimExits()) {
                cluster.local()
                        .await("the victim to exit", () -> !roles.victim().isAlive());
            }
            long injectedNanos = System.nanoTime();
            if (cell.reason().isPresent()) {
                awaitNamed(roles.sick(), Pattern.compile(cell.reason().get()), beganNanos);
            }
            if (cell.stops()) {
                roles.other().askToStop();
            }
            long fromNanos = cell.stops() ? System.nanoTime() : beganNanos;
            if (cell.victimExits()) {
                Thread.sleep(RESTART_AFTER.minus(since(injectedNanos)));
                require(roles.other().isAlive(), roles.other().name() + " stopped while the victim was down");
                roles.victim().start();
            }
            Thread.sleep(FAULT_LASTS.minus(since(fromNanos)));
            checkProcesses(roles);
        }
    }

    private void awaitNamed(ServerProcess sick, Pattern reason, long beganNanos) throws InterruptedException {
        while (named(sick, reason).isEmpty() && since(beganNanos).compareTo(STATUS_MAX) < 0) {
            Thread.sleep(POLL);
        }
        named(sick, reason)
                .ifPresentOrElse(
                        nanos -> bound("named", Duration.ofNanos(nanos - beganNanos), STATUS_MAX, "the status"),
                        () -> violations.add("the status lacks '" + reason + "', and showed " + shownNanos.keySet()));
    }

    private Optional<Long> named(ServerProcess sick, Pattern reason) {
        return shownNanos.entrySet().stream()
                .filter(shown -> shown.getKey().contains(sick.name())
                        && reason.matcher(shown.getKey()).find())
                .map(Map.Entry::getValue)
                .min(Comparator.naturalOrder());
    }

    private void checkProcesses(Roles roles) {
        LocalCluster local = cluster.local();
        if (cell.stops()) {
            figures.add(roles.other().isAlive() ? "stop held" : "stop permitted");
        }
        for (ServerProcess process : local.processes()) {
            boolean mayExit = isStopping(process, roles) && !cell.holdsStop();
            require(process.isAlive() || mayExit, process.name() + " has exited");
            if (process.isStore() && process != roles.sick() && !isStopping(process, roles)) {
                require(local.isReady(process), process.name() + " is healthy, but not ready");
            }
        }
        if (cell.fault() == Fault.FAILING_DNS && cell.stops()) {
            local.await(
                    "the stop to be permitted without DNS", () -> !roles.other().isAlive());
        }
        if (cell.losesLeader()) {
            require(!local.isReady(roles.sick()), roles.sick().name() + " has no leader, but is ready");
        }
    }

    private boolean isStopping(ServerProcess process, Roles roles) {
        return cell.stops() && process == roles.other();
    }

    private void heal(Roles roles, Clients clients) {
        assertThat(roles.victim().isAlive()).as("the victim runs").isTrue();
        long beganNanos = System.nanoTime();
        if (cell.stops()) {
            cluster.local()
                    .await("the stop to be permitted", () -> !roles.other().isAlive());
            roles.other().start();
        }
        cluster.awaitHealthy();
        awaitServed(clients);
        figures.add("healed " + seconds(since(beganNanos)));
    }

    private void awaitServed(Clients clients) {
        long nowNanos = System.nanoTime();
        for (Probe probe : clients.probes(_ -> true)) {
            cluster.local().await(probe.toString(), () -> probe.wasServedAfter(nowNanos));
        }
    }

    private void measure(Roles roles, Clients clients, Probe status) {
        List<Probe> healthy = clients.probes(store -> store != roles.sick() && !isStopping(store, roles));
        worst("outage", healthy, Probe::longestOutage, OUTAGE_MAX);
        if (roles.sick().isStore() && cell.sickStoreServes()) {
            worst("sick store", clients.probes(roles.sick()::equals), Probe::longestOutage, WAIT_MAX);
        }
        worst("slowest response", clients.probes(_ -> true), Probe::longestWait, WAIT_MAX);
        worst("no status", List.of(status), Probe::longestOutage, STATUS_MAX);
    }

    private void worst(String figure, List<Probe> probes, Function<Probe, Duration> time, Duration max) {
        Probe worst = Collections.max(probes, Comparator.comparing(time));
        bound(figure, time.apply(worst), max, worst.toString());
    }

    private void bound(String figure, Duration measured, Duration max, String subject) {
        figures.add(figure + " " + seconds(measured));
        require(measured.compareTo(max) <= 0, figure + " exceeds " + seconds(max) + ": " + subject);
    }

    private void require(boolean holds, String violation) {
        if (!holds) {
            violations.add(violation);
        }
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1e3);
    }
}
