package dev.ashlar.acceptance.lock;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.etcd.Guide;

/**
 * Clients of the HTTP API and {@code etcdctl lock} share a lock while stores are killed. The cluster has two shards,
 * so {@code default} is a keyspace like any other, which etcdctl reaches without a host name.
 */
@Tag("faults")
class LocksUnderFaultsTest {
    @TempDir
    private Path directory;

    @Test
    void oneOrderAndOneCounter() throws Exception {
        Guide.program("ETCD");
        try (LocalCluster cluster = LocalCluster.start("locks-faults", new ClusterSize(3, 1, 2), Settings.ETCD)) {
            cluster.awaitLeaders();
            Contest contest = new Contest(cluster, "/v1/keyspaces/default", "job");
            List<Contest.Contender> contenders = List.of(
                    contest.http("a"), contest.etcdctl(directory), contest.http("b"), contest.etcdctl(directory));

            contest.checkOrder(contenders);

            CompletableFuture<Void> kills = CompletableFuture.runAsync(
                    () -> cluster.stores().forEach(store -> kill(cluster, store)), Thread::startVirtualThread);
            contest.checkCounter(contenders, 5, kills::isDone);
            kills.join();
        }
    }

    private static void kill(LocalCluster cluster, ServerProcess store) {
        store.kill();
        store.start();
        cluster.awaitReady(store);
    }
}
