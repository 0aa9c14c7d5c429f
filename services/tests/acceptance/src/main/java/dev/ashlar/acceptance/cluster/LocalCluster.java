package dev.ashlar.acceptance.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.cluster.ReplicaInfo;
import dev.ashlar.common.cluster.ShardInfo;
import dev.ashlar.common.disk.FileTree;
import dev.ashlar.common.key.ShardHash;
import dev.ashlar.launch.ClusterPlan;
import dev.ashlar.launch.Programs;

/**
 * A cluster of store and coordinator processes on this machine.
 *
 * <ol>
 *   <li>{@link #start} starts all processes. It returns when every store reports a leader for every shard, and every
 *       coordinator returns the answers of its leader.
 *   <li>A wait that fails throws an error with the last answers of the stores and the end of each log.
 *   <li>{@link #close} kills all processes and deletes the data; the logs stay in {@code target/acceptance-logs}. It
 *       throws when a log contains an error that no test may cause ({@link LogCheck}).
 * </ol>
 *
 * <p>Used by one thread; {@link #view} is thread-safe.
 */
public final class LocalCluster implements AutoCloseable {
    /** Timeout of waits. It is generous, so that no test fails because the machine is busy. */
    public static final Duration WAIT_MAX = Duration.ofSeconds(120);

    private static final Duration LOOK_EVERY = Duration.ofMillis(200);

    private final ClusterSize size;
    private final Path data;
    private final List<ServerProcess> processes;
    private final ClusterQuestions questions;

    private LocalCluster(ClusterSize size, Path data, List<ServerProcess> processes, Settings settings) {
        this.size = size;
        this.data = data;
        this.processes = processes;
        this.questions = new ClusterQuestions(settings);
    }

    /** Starts a cluster; {@code name} is the directory of its logs. */
    public static LocalCluster start(String name, ClusterSize size) {
        return start(name, size, Settings.DEFAULT);
    }

    /** Starts a cluster with changed settings for its processes. */
    public static LocalCluster start(String name, ClusterSize size, Settings settings) {
        return start(name, size, settings, cluster -> {
            cluster.awaitLeaders();
            // Native stores are ready before the last coordinator has found its group.
            cluster.await("every coordinator to know their leader", () -> cluster.coordinators().stream()
                    .allMatch(cluster::knowsLeader));
        });
    }

    /** Starts a cluster, and returns after {@code awaitStart}. For clusters that do not form their shards. */
    public static LocalCluster start(
            String name, ClusterSize size, Settings settings, Consumer<LocalCluster> awaitStart) {
        try {
            Path data = Files.createTempDirectory("ashlar-" + name + "-");
            return start(create(name, size, data, ProcessPlan.freePorts(size), settings), awaitStart);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Starts a cluster on existing data directories, and returns at once. If a port is taken, nothing starts.
     *
     * @param data has a directory for each process, and is deleted with the cluster
     * @param ports those that the data names, since the processes first call each other there
     */
    public static LocalCluster open(
            String name, ClusterSize size, Path data, ClusterPlan.PortsOf ports, Settings settings) {
        LocalCluster cluster = create(name, size, data, ports, settings);
        List<Integer> taken = cluster.processes.stream()
                .flatMap(process -> process.ports().all().stream())
                .filter(port -> !FreePorts.isFree(port))
                .toList();
        if (!taken.isEmpty()) {
            throw new IllegalStateException("the ports " + taken + " are taken, so " + name + " was not started");
        }
        return start(cluster, _ -> {});
    }

    private static LocalCluster start(LocalCluster cluster, Consumer<LocalCluster> awaitStart) {
        // A shared cluster, or that of an interrupted test, ends with the JVM.
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(cluster::destroy));
        try {
            cluster.processes.forEach(ServerProcess::start);
            awaitStart.accept(cluster);
            return cluster;
        } catch (RuntimeException | Error e) {
            cluster.destroy();
            throw e;
        }
    }

    private static LocalCluster create(
            String name, ClusterSize size, Path data, ClusterPlan.PortsOf ports, Settings settings) {
        try {
            Path logs = Path.of("target", "acceptance-logs", name).toAbsolutePath();
            FileTree.delete(logs);
            Files.createDirectories(logs);
            return new LocalCluster(size, data, ProcessPlan.of(size, data, ports, logs, settings), settings);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Directory of the sources, scripts and manifests. */
    public static Path home() {
        return Programs.find().home();
    }

    public ClusterSize size() {
        return size;
    }

    /** All processes, coordinators first. */
    public List<ServerProcess> processes() {
        return processes;
    }

    public List<ServerProcess> stores() {
        return processes.stream().filter(ServerProcess::isStore).toList();
    }

    /** The stores that are running and not frozen. */
    public List<ServerProcess> runningStores() {
        return processes.stream().filter(p -> p.isStore() && p.isRunning()).toList();
    }

    public List<ServerProcess> coordinators() {
        return processes.stream().filter(p -> !p.isStore()).toList();
    }

    /** The answer of a process to {@code GET /v1/cluster}; empty when it does not answer. */
    public Optional<ClusterView> view(ServerProcess process) {
        return questions.view(process);
    }

    /** Waits until every running store reports a leader for every shard, and the coordinators have a leader. */
    public void awaitLeaders() {
        await("a leader for each of " + size.shards() + " shards and of the coordinators", this::hasLeaders);
    }

    /**
     * Waits until all running processes report that the preferred replica of every shard leads. Until then the coordinators
     * may move a leadership, as they do some seconds after the start of a cluster.
     */
    public void awaitPreferredLeaders() {
        await(
                "the preferred leaders",
                () -> processes.stream().filter(ServerProcess::isRunning).allMatch(this::seesPreferredLeaders));
    }

    private boolean seesPreferredLeaders(ServerProcess process) {
        List<ShardInfo> shards = view(process).map(ClusterView::shards).orElse(List.of());
        return shards.size() == size.shards()
                && shards.stream()
                        .allMatch(shard ->
                                shard.leaderReplica() != 0 && shard.leaderReplica() == shard.preferredLeader());
    }

    /** The store that leads the shard of a key, once a running store names one. */
    public ServerProcess leaderOf(String key) {
        AtomicReference<ServerProcess> leader = new AtomicReference<>();
        await("a leader for " + key, () -> {
            runningStores().stream()
                    .flatMap(store -> view(store).stream())
                    .flatMap(view -> leaderIn(view, key).stream())
                    .findFirst()
                    .ifPresent(leader::set);
            return leader.get() != null;
        });
        return leader.get();
    }

    private Optional<ServerProcess> leaderIn(ClusterView view, String key) {
        int shard = ShardHash.shardOf(key, size.shards());
        return view.shards().stream()
                .filter(candidate -> candidate.shard() == shard)
                .flatMap(info -> info.replicas().stream().filter(replica -> replica.replica() == info.leaderReplica()))
                .flatMap(replica ->
                        stores().stream().filter(store -> replica.store().startsWith(store.name() + ".")))
                .findFirst();
    }

    /** Whether a process reports that it is ready. Thread-safe. */
    public boolean isReady(ServerProcess process) {
        return questions.isReady(process);
    }

    /** The sum of a metric, whose name is given with its labels, over some processes. */
    public long metric(List<ServerProcess> of, String name) {
        return of.stream().mapToLong(process -> questions.metric(process, name)).sum();
    }

    /** Waits until a restarted process has caught up and reports that it is ready. */
    public void awaitReady(ServerProcess process) {
        await(process.name() + " to be ready", () -> isReady(process));
    }

    /** Waits until all stores run and the replicas of every shard have the same revision. Works only without load. */
    public void awaitReplicasAgree() {
        await("equal revisions of all replicas", () -> runningStores().size() == size.stores() && replicasAgree());
    }

    /**
     * Waits for a condition of the cluster. On a timeout the error contains the last answers and the ends of the logs.
     */
    public void await(String what, BooleanSupplier condition) {
        try {
            Awaitility.await(what)
                    .atMost(WAIT_MAX)
                    .pollInterval(LOOK_EVERY)
                    .pollDelay(Duration.ZERO)
                    .until(condition::getAsBoolean);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("waited " + WAIT_MAX.toSeconds() + " s for " + what + "\n" + describe(), e);
        }
    }

    /** Deletes the data of a process that is not running, as if its disk was lost. */
    public void loseDisk(ServerProcess process) {
        if (process.isAlive()) {
            throw new IllegalStateException(process.name() + " still runs");
        }
        try {
            FileTree.delete(data.resolve(process.name()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Waits until the coordinators report that every shard is fully replicated: all its replicas exist, vote and have
     * caught up.
     */
    public void awaitFullyReplicated() {
        await("every shard to be fully replicated", this::isFullyReplicated);
    }

    private boolean isFullyReplicated() {
        return coordinators().stream()
                .filter(ServerProcess::isRunning)
                .flatMap(coordinator -> view(coordinator).stream())
                .filter(ClusterView::authoritative)
                .anyMatch(view -> view.problems().isEmpty()
                        && view.shards().size() == size.shards()
                        && view.shards().stream().allMatch(this::isFullyReplicated));
    }

    private boolean isFullyReplicated(ShardInfo shard) {
        return shard.replicas().size() == size.replicas()
                && shard.leaderReplica() != 0
                && shard.replicas().stream().allMatch(ReplicaInfo::votes);
    }

    private boolean hasLeaders() {
        return runningStores().stream().allMatch(store -> view(store)
                        .filter(view -> view.shards().size() == size.shards()
                                && view.shards().stream().allMatch(shard -> shard.leaderReplica() != 0))
                        .isPresent())
                && coordinators().stream().anyMatch(coordinator -> coordinator.isRunning() && knowsLeader(coordinator));
    }

    private boolean knowsLeader(ServerProcess coordinator) {
        return view(coordinator).filter(ClusterView::authoritative).isPresent();
    }

    private boolean replicasAgree() {
        Map<Integer, List<Long>> revisions = new HashMap<>();
        int replicas = 0;
        for (ServerProcess store : runningStores()) {
            List<ShardInfo> shards = view(store).map(ClusterView::shards).orElse(List.of());
            for (ShardInfo shard : shards) {
                if (shard.replicas().stream().anyMatch(r -> r.store().startsWith(store.name() + "."))) {
                    revisions
                            .computeIfAbsent(shard.shard(), key -> new ArrayList<>())
                            .add(shard.revision());
                    replicas++;
                }
            }
        }
        return replicas == size.shards() * size.replicas()
                && revisions.values().stream().allMatch(seen -> Set.copyOf(seen).size() == 1);
    }

    /** The last answer of every process, with the ends of the logs. */
    public String describe() {
        return processes.stream().map(this::describe).collect(Collectors.joining("\n"));
    }

    private String describe(ServerProcess process) {
        String state = process.isRunning() ? "runs" : process.isAlive() ? "is frozen" : "is dead";
        String shards = view(process)
                .map(view -> view.health() + " " + view.problems() + " shard:leader@revision "
                        + view.shards().stream()
                                .map(s -> s.shard() + ":" + s.leaderReplica() + "@" + s.revision())
                                .collect(Collectors.joining(" ")))
                .orElse("does not answer");
        return "== " + process.name() + " " + state + ", " + shards + "\n" + process.logTail();
    }

    /** The data directory of a process, for tests that damage it. */
    public Path data(ServerProcess process) {
        return data.resolve(process.name());
    }

    @Override
    public void close() {
        destroy();
        checkLogs();
    }

    void checkLogs() {
        LogCheck.check(processes.stream().map(ServerProcess::log).toList());
    }

    private void destroy() {
        processes.forEach(ServerProcess::kill);
        try {
            FileTree.delete(data);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
