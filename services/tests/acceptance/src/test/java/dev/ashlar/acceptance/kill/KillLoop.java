package dev.ashlar.acceptance.kill;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.history.Call;
import dev.ashlar.acceptance.history.History;
import dev.ashlar.acceptance.history.HistoryCheck;
import dev.ashlar.acceptance.history.Operation;
import dev.ashlar.acceptance.history.Outcome;
import dev.ashlar.acceptance.kill.MemberChanges.Change;
import dev.ashlar.acceptance.placement.Reads;
import dev.ashlar.acceptance.workload.Figures;
import dev.ashlar.acceptance.workload.KeyClient;
import dev.ashlar.acceptance.workload.KvClient;
import dev.ashlar.acceptance.workload.ShardProbes;
import dev.ashlar.acceptance.workload.Stores;
import dev.ashlar.acceptance.workload.Workload;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Rounds of faults under load.
 *
 * <ol>
 *   <li>In each round: choose a victim by seed, inject a fault, measure the time until every shard has acknowledged a
 *       write through the other stores, repair the victim, and wait until it is ready.
 *   <li>The rounds alternate between stores and coordinators; every third fault of a store is a freeze instead of a
 *       kill.
 *   <li>With {@link MemberChanges}, each round starts a change of members, and the fault occurs while it is running.
 *   <li>Then all coordinators are killed at once: the shards must accept writes as before, since coordinators are not
 *       on the data path. Then all processes are killed at once and restarted.
 *   <li>At the end, without load: all stores have the same revisions; every key is read through every store, as part of
 *       the history; the history is checked. With a planted stale read, the check must fail.
 * </ol>
 */
final class KillLoop {
    private static final int KEYS = 48;

    private final String name;
    private final int rounds;
    private final int clients;
    private final Random random;
    private final long seed;
    private final LocalCluster cluster;
    private final History history = new History();
    private final AtomicLong values = new AtomicLong();
    private final Figures figures = new Figures();
    private final Optional<MemberChanges> changes;
    private final List<String> keys =
            IntStream.range(0, KEYS).mapToObj(i -> "key/" + i).toList();

    private final LongAdder etcdWrites = new LongAdder();
    private int etcdClients;

    private KillLoop(String name, LocalCluster cluster, int rounds, boolean membersChange) {
        this.name = name;
        this.cluster = cluster;
        this.rounds = rounds;
        this.clients = Integer.getInteger("ashlar.acceptance.clients", 16);
        this.seed = Long.getLong("ashlar.acceptance.seed", 1L);
        this.random = new Random(seed);
        this.changes = membersChange ? Optional.of(new MemberChanges(cluster, random)) : Optional.empty();
    }

    /**
     * Runs the loop on a new cluster; stores that are {@code restartedBefore} have been killed once before the load.
     */
    static void run(String name, ClusterSize size, int rounds, boolean restartedBefore, Settings settings) {
        try (LocalCluster cluster = LocalCluster.start(name, size, settings)) {
            new KillLoop(name, cluster, rounds, false).run(restartedBefore);
        }
    }

    /** Runs the loop on a new cluster with one shard, where half of the clients use etcd's API on the same keys. */
    static void runWithBothApis(String name, int rounds, Settings settings) {
        try (LocalCluster cluster = LocalCluster.start(name, ClusterSize.STANDARD, settings)) {
            KillLoop loop = new KillLoop(name, cluster, rounds, false);
            loop.etcdClients = loop.clients / 2;
            loop.run(false);
            assertThat(loop.etcdWrites.sum()).as("writes through etcd's API").isGreaterThan(rounds * 10L);
        }
    }

    /** Runs the loop on a new cluster whose stores leave, join and lose their disks meanwhile. */
    static void runWhileMembersChange(String name, ClusterSize size, int rounds) {
        try (LocalCluster cluster = LocalCluster.start(name, size)) {
            cluster.awaitFullyReplicated();
            new KillLoop(name, cluster, rounds, true).run(false);
        }
    }

    private void run(boolean restartedBefore) {
        ShardProbes probes = new ShardProbes(cluster.size().shards(), history, values);
        probes.untilWritable(runningUrls(), System.nanoTime(), LocalCluster.WAIT_MAX);
        if (restartedBefore) {
            for (ServerProcess store : cluster.stores()) {
                store.kill();
                store.start();
                cluster.awaitReady(store);
            }
        }
        List<String> allUrls =
                cluster.stores().stream().map(store -> store.ports().url()).toList();
        try (Workload etcdLoad = etcdLoad(probes.keys().getFirst());
                Workload load = new Workload(allUrls, history, values, keys, clients - etcdClients, seed)) {
            for (int round = 0; round < rounds; round++) {
                round(round, probes);
            }
            changes.ifPresent(MemberChanges::settle);
            allCoordinatorsDie(probes);
            cluster.await(
                    "requests of the load that pass by the router",
                    () -> cluster.metric(cluster.runningStores(), "ashlar_plain_requests_total") > 0);
            everythingDies(probes);
        }
        cluster.awaitLeaders();
        cluster.awaitReplicasAgree();
        Reads.everyKeyThroughEveryStore(
                cluster,
                new KvClient(),
                Stream.concat(keys.stream(), probes.keys().stream()).toList(),
                history);
        HistoryCheck check = HistoryCheck.of(history, cluster.size().shards());
        figures.write(Path.of("target", "acceptance-figures", name + ".json"));
        System.out.printf(
                "%s, seed %d: %d rounds, %d operations on %d keys, %d acknowledged writes, %d unknown%n%s",
                name,
                seed,
                rounds,
                check.operations(),
                check.keys(),
                check.acknowledgedWrites(),
                check.unknownWrites(),
                figures);
        assertThat(check.problems()).as("seed %d", seed).isEmpty();
        assertThat(check.acknowledgedWrites()).as("writes under load").isGreaterThan(rounds * 10);
        assertThat(HistoryCheck.of(withStaleRead(), cluster.size().shards()).problems())
                .as("a planted stale read is caught")
                .isNotEmpty();
    }

    private Workload etcdLoad(String probedKey) {
        List<String> urls = cluster.stores().stream()
                .map(store -> "http://127.0.0.1:" + store.etcdPort())
                .toList();
        KeyClient etcd = new EtcdKeyClient(etcdClients == 0 ? 0 : revisionOffset(urls.getFirst(), probedKey));
        KeyClient counted = (url, key, call, timeout) -> {
            Outcome outcome = etcd.send(url, key, call, timeout);
            etcdWrites.add(outcome instanceof Outcome.Written ? 1 : 0);
            return outcome;
        };
        return new Workload(new Stores(urls, ""), counted, history, values, keys, etcdClients, -seed);
    }

    /** The revision of the keyspace minus that of the shard, from one version of a key. */
    private long revisionOffset(String etcdUrl, String key) {
        AtomicLong offset = new AtomicLong();
        cluster.await("the same version by both APIs", () -> {
            if (read(new EtcdKeyClient(0), etcdUrl, key) instanceof Outcome.Found byEtcd
                    && read(new KvClient(), runningUrls().getFirst(), key) instanceof Outcome.Found byKv) {
                offset.set(byEtcd.revision() - byKv.revision());
                return byEtcd.value() == byKv.value();
            }
            return false;
        });
        return offset.get();
    }

    private static Outcome read(KeyClient client, String url, String key) {
        try {
            return client.send(url, key, new Call.Get(), LocalCluster.WAIT_MAX);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    /**
     * The history with a planted stale read at its end: it returns the first acknowledged put of a key that was
     * overwritten later.
     */
    private History withStaleRead() {
        History planted = new History();
        history.all().forEach(planted::add);
        Operation first = history.all().stream()
                .filter(o -> o.call() instanceof Call.Put && o.outcome() instanceof Outcome.Written)
                .min(Comparator.comparingLong(Operation::writtenRevision))
                .orElseThrow();
        long value = ((Call.Put) first.call()).value();
        long nowNanos = System.nanoTime();
        planted.add(new Operation(
                -2,
                first.key(),
                new Call.Get(),
                new Outcome.Found(value, first.writtenRevision()),
                nowNanos,
                nowNanos + 1));
        return planted;
    }

    private void round(int round, ShardProbes probes) {
        Change change = changes.map(members -> members.begin(round)).orElse(Change.NONE);
        boolean store = round % 2 == 0;
        List<ServerProcess> candidates = store ? cluster.runningStores() : cluster.coordinators();
        ServerProcess victim = candidates.get(random.nextInt(candidates.size()));
        boolean freeze = store && round % 6 == 4;
        String broken = victim.name() + (freeze ? " frozen" : " killed");
        System.out.printf("%s round %d: %s, %s%n", name, round, change.what(), broken);
        long sinceNanos = System.nanoTime();
        if (freeze) {
            victim.freeze();
        } else {
            victim.kill();
        }
        boolean repairFirst = store && !change.spare();
        if (repairFirst) {
            repair(victim);
        }
        List<Long> tookMs = writable("round " + round + ", " + change.what() + ", " + broken, probes, sinceNanos);
        long slowestMs = tookMs.stream().mapToLong(Long::longValue).max().orElseThrow();
        String kind = (victim.isStore() ? "store" : "coordinator") + (freeze ? " frozen" : " killed");
        figures.add(kind + (repairFirst ? " and mended" : "") + ", every shard writable", List.of(slowestMs));
        long repairedNanos = System.nanoTime();
        if (!repairFirst) {
            repair(victim);
        }
        cluster.awaitReady(victim);
        cluster.awaitLeaders();
        long backMs = millisSince(repairedNanos);
        figures.add(kind + " and mended, ready", List.of(backMs));
        change.end().run();
        System.out.printf(
                "%s round %d: every shard writable after %d ms; back after %d ms; members complete after %d ms%n",
                name, round, slowestMs, backMs, millisSince(sinceNanos));
    }

    private static void repair(ServerProcess victim) {
        if (victim.isAlive()) {
            victim.thaw();
        } else {
            victim.start();
        }
    }

    private static long millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1_000_000;
    }

    private void allCoordinatorsDie(ShardProbes probes) {
        cluster.coordinators().forEach(ServerProcess::kill);
        List<Long> tookMs = writable("all coordinators killed", probes, System.nanoTime());
        figures.add("all coordinators killed, a write of each shard", tookMs);
        cluster.coordinators().forEach(ServerProcess::start);
        cluster.awaitLeaders();
    }

    private void everythingDies(ShardProbes probes) {
        cluster.processes().forEach(ServerProcess::kill);
        long sinceNanos = System.nanoTime();
        cluster.processes().forEach(ServerProcess::start);
        List<Long> tookMs = writable("everything killed", probes, sinceNanos);
        figures.add("everything killed and started, a write of each shard", tookMs);
        cluster.stores().forEach(cluster::awaitReady);
    }

    private List<Long> writable(String when, ShardProbes probes, long sinceNanos) {
        try {
            return probes.untilWritable(runningUrls(), sinceNanos, LocalCluster.WAIT_MAX);
        } catch (AssertionError leaderless) {
            throw new AssertionError(when + ": " + leaderless.getMessage() + "\n" + cluster.describe(), leaderless);
        }
    }

    private List<String> runningUrls() {
        return cluster.runningStores().stream()
                .map(store -> store.ports().url())
                .toList();
    }
}
