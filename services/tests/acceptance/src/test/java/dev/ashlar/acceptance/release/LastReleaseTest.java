package dev.ashlar.acceptance.release;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.dashboard.MixedVersions;
import dev.ashlar.acceptance.etcd.EtcdLoad;
import dev.ashlar.acceptance.etcd.Secrets;
import dev.ashlar.acceptance.history.Call;
import dev.ashlar.acceptance.history.History;
import dev.ashlar.acceptance.history.HistoryCheck;
import dev.ashlar.acceptance.history.Operation;
import dev.ashlar.acceptance.history.Outcome;
import dev.ashlar.acceptance.release.MixedCluster.Build;
import dev.ashlar.acceptance.watch.OnceWriter;
import dev.ashlar.acceptance.watch.WatchCheck;
import dev.ashlar.acceptance.watch.WatchClient;
import dev.ashlar.acceptance.workload.KvClient;
import dev.ashlar.acceptance.workload.Stores;
import dev.ashlar.acceptance.workload.Workload;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.launch.Programs;

import static dev.ashlar.acceptance.release.MixedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The last release and this build in one cluster with tokens.
 *
 * <ol>
 *   <li>The release forms the cluster. A program that was compiled against its client runs on the new client.
 *   <li>Under load on both APIs, all processes are upgraded, rolled back and upgraded again, and the cluster is finalized.
 *       Whenever two versions run, a store of each leads in turn, and {@link EveryCall} goes through every store.
 *   <li>The recorded histories are linearizable, and the watches have missed and repeated nothing.
 *   <li>The command line and the client of the release work with the new cluster.
 * </ol>
 */
class LastReleaseTest {
    /** Two shards, so that batches, lists and range deletions have parts, and the histories of the APIs are apart. */
    private static final ClusterSize SIZE = new ClusterSize(3, 3, 2);

    private static final List<String> KEYS =
            IntStream.range(0, 8).mapToObj(i -> "load/" + i).toList();
    private static final int CLIENTS = 2;
    private static final int MORE_WRITES = 20;
    private static final long ETCD_PAUSE_MS = 100;
    private static final long SEED = 36;

    private final History history = new History();
    private final AtomicLong values = new AtomicLong();

    @TempDir
    Path directory;

    @Test
    @Tag("release")
    void upgradeAndRollbackKeepServing() throws Exception {
        Secrets secrets = Secrets.make(directory, "load:write");
        Settings settings = startedByTheRelease(secrets.withTokens());
        String token = settings.token();
        try (LocalCluster cluster = LocalCluster.start("release", SIZE, settings)) {
            OldPrograms programs = new OldPrograms(Release.LAST, cluster, token, directory);
            programs.checkProgramOnNewClient();
            programs.createKeyspace(EveryCall.KEYSPACE);

            rollUnderLoad(cluster, token, secrets.tokens().get("load"));

            programs.checkProgramOnOldClient();
            programs.checkCommandLine();
        }
    }

    /** Both versions write the same data format, so the same log must give them the same rows. */
    private static void checkReplicas(LocalCluster cluster) {
        Checksums.checkNext(cluster);
        cluster.await("the key table on all stores", () -> cluster.stores().stream()
                .allMatch(store -> hasKeyTable(cluster, store)));
    }

    private static boolean hasKeyTable(LocalCluster cluster, ServerProcess store) {
        return cluster.view(store)
                .filter(view -> view.shards().stream()
                        .allMatch(shard -> shard.data().format() == DataDirectory.FORMAT_AT_FIRST))
                .isPresent();
    }

    private void rollUnderLoad(LocalCluster cluster, String token, String tokenOfDefault) throws Exception {
        Build old = new Build(Release.LAST.version(), Release.LAST.services());
        Build current = new Build(VersionTest.current(), Programs.find());
        MixedCluster mixed = new MixedCluster(cluster, token, old);
        Stores stores = new Stores(
                cluster.stores().stream().map(store -> store.ports().url()).toList(), token);
        try (WatchClient watch = new WatchClient(stores, SEED);
                EtcdLoad etcd = new EtcdLoad(cluster, tokenOfDefault, ETCD_PAUSE_MS)) {
            cluster.await("the watch to begin", watch::begun);
            try (Workload _ = new Workload(stores, history, values, KEYS, CLIENTS, SEED);
                    OnceWriter _ = new OnceWriter(stores, history, values, SEED)) {
                Runnable eachVersionLeads = () -> {
                    mixed.storeOfEachVersion().forEach(leader -> {
                        mixed.checkCallsLedBy(leader);
                        awaitWrites(cluster, etcd);
                    });
                    checkReplicas(cluster);
                };
                mixed.roll(current, LastReleaseTest::stopSafely, () -> {
                    eachVersionLeads.run();
                    mixed.checkFinalizeIsRefusedBy(current);
                    MixedVersions.check(
                            mixed.running(current, cluster.coordinators()),
                            mixed.running(old, cluster.stores()),
                            old.version(),
                            token);
                    for (ServerProcess leader : mixed.storeOfEachVersion()) {
                        mixed.killAsLeader(leader);
                        awaitWrites(cluster, etcd);
                        leader.start();
                        cluster.awaitReady(leader);
                        cluster.awaitFullyReplicated();
                    }
                });
                mixed.roll(old, ServerProcess::kill, eachVersionLeads);
                mixed.roll(current, ServerProcess::kill, eachVersionLeads);
                Http coordinator =
                        new Http(cluster.coordinators().getFirst().ports().url(), token);
                eventually("finalize", () -> coordinator.post("/v1/finalize", ""));
                eachVersionLeads.run();
            }
            etcd.stopAndCheck();
            assertThat(etcd.renewals()).as("keep-alives").isPositive();
            checkHistory(cluster, stores, watch);
            System.err.println(etcd + "; HTTP API: " + history.all().size() + " operations");
        }
    }

    private static void stopSafely(ServerProcess process) {
        assertThat(process.terminate())
                .as("%s gets the permission to stop", process.name())
                .isNotEqualTo(ServerProcess.KILLED);
    }

    private void awaitWrites(LocalCluster cluster, EtcdLoad etcd) {
        long enough = acknowledgedWrites() + MORE_WRITES;
        etcd.awaitWrites(MORE_WRITES);
        cluster.await("further writes by the HTTP API", () -> acknowledgedWrites() >= enough);
    }

    private long acknowledgedWrites() {
        return history.all().stream()
                .filter(operation -> operation.writtenRevision() > 0)
                .count();
    }

    private void checkHistory(LocalCluster cluster, Stores stores, WatchClient watch) {
        // With a last read of each key from each store, a linearizable history has lost no acknowledged write.
        KvClient client = new KvClient(stores.token());
        for (String key : history.byKey().keySet()) {
            for (String url : stores.urls()) {
                eventually("a last read of " + key, () -> {
                    long invokeNanos = System.nanoTime();
                    Outcome read = client.send(url, key, new Call.Get(), Duration.ofSeconds(10));
                    assertThat(read).isInstanceOfAny(Outcome.Found.class, Outcome.Absent.class);
                    history.add(new Operation(CLIENTS, key, new Call.Get(), read, invokeNanos, System.nanoTime()));
                });
            }
        }
        assertThat(HistoryCheck.of(history, SIZE.shards()).problems()).isEmpty();
        eventually("the watch to report every write", () -> assertThat(
                        WatchCheck.problemsBesideLocks(List.of(watch.seen()), history.all(), SIZE.shards()))
                .isEmpty());
        assertThat(watch.complaints()).isEmpty();
        assertThat(OnceWriter.problems(watch.seen(), history)).isEmpty();
        cluster.awaitReplicasAgree();
    }

    private static Settings startedByTheRelease(Settings settings) {
        return new Settings() {
            @Override
            public void apply(String name, Map<String, String> environment) {
                settings.apply(name, environment);
                Checksums.LOGGED.apply(name, environment);
            }

            @Override
            public String token() {
                return settings.token();
            }

            @Override
            public Programs build() {
                return Release.LAST.services();
            }
        };
    }
}
