package dev.ashlar.acceptance.backup;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.history.Call;
import dev.ashlar.acceptance.history.Outcome;
import dev.ashlar.acceptance.workload.KvClient;
import dev.ashlar.common.cluster.ClusterView;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Loss of coordinator disks, first two of three, then all, as described in docs/operations/restore.md.
 *
 * <ol>
 *   <li>Two disks are lost: no coordinator leads. The stores serve, and a restarted store serves again.
 *   <li>All disks are lost: the coordinators form a new cluster. The stores continue to serve, but a restarted store is
 *       refused. It exits with a message that says what to do, and leaves its data unchanged.
 *   <li>A backup of the stores that still run is restored into a new cluster: no key is lost.
 * </ol>
 */
@Tag("campaign")
class CoordinatorDisksGoneTest {
    private static final ClusterSize SIZE = new ClusterSize(3, 3, 1);
    private static final int REFUSED = 3;

    private final KvClient client = new KvClient();

    @TempDir
    private Path directory;

    @Test
    void theStoresKeepTheDataAndABackupOfThemFillsANewCluster() {
        try (LocalCluster cluster = LocalCluster.start(
                "coordinator-disks-gone",
                SIZE,
                (name, environment) -> environment.put("ASHLAR_START_ALONE_AFTER_MS", "1000"))) {
            cluster.awaitFullyReplicated();
            ServerProcess refused = cluster.stores().getFirst();
            List<ServerProcess> others = cluster.stores().subList(1, 3);
            String clusterId = clusterId(cluster);
            write(cluster, others, 0);

            loseDisks(cluster, cluster.coordinators().subList(1, 3));
            refused.terminate();
            refused.start();
            cluster.await(
                    refused.name() + " to serve without a leading coordinator",
                    () -> refused.logContains("serving with the state of the last run"));
            write(cluster, cluster.stores(), 100);

            loseDisks(cluster, cluster.coordinators());
            cluster.await(
                    "a new cluster",
                    () -> !clusterId(cluster).isEmpty() && !clusterId(cluster).equals(clusterId));
            write(cluster, others, 200);
            // Another cluster's coordinators permit no stop.
            refused.terminateNow();
            refused.start();
            assertThat(refused.awaitExit(120)).isEqualTo(REFUSED);
            assertThat(refused.logContains("Keep this data"))
                    .as("its last words")
                    .isTrue();
            assertThat(cluster.data(refused)).as("its data").isNotEmptyDirectory();

            Path file = directory.resolve("saved.backup");
            AshlarCli.Ran backup = AshlarCli.run(urls(others), "backup", file);
            assertThat(backup.exit()).as(backup.output()).isZero();
            cluster.processes().forEach(ServerProcess::kill);
            cluster.processes().forEach(cluster::loseDisk);
            cluster.processes().forEach(ServerProcess::start);
            cluster.awaitLeaders();
            AshlarCli.Ran restore = AshlarCli.run(urls(cluster.stores()), "restore", file);
            assertThat(restore.exit()).as(restore.output()).isZero();
            for (int first : List.of(0, 100, 200)) {
                read(cluster, first);
            }
        }
    }

    private static void loseDisks(LocalCluster cluster, List<ServerProcess> coordinators) {
        coordinators.forEach(ServerProcess::kill);
        coordinators.forEach(cluster::loseDisk);
        coordinators.forEach(ServerProcess::start);
    }

    /** The id of the cluster according to the leading coordinator; empty when there is none. */
    private static String clusterId(LocalCluster cluster) {
        return cluster.coordinators().stream()
                .flatMap(coordinator -> cluster.view(coordinator).stream())
                .filter(ClusterView::authoritative)
                .map(ClusterView::clusterId)
                .findFirst()
                .orElse("");
    }

    private void write(LocalCluster cluster, List<ServerProcess> stores, int first) {
        for (int number : numbers(first)) {
            ServerProcess store = stores.get(number % stores.size());
            cluster.await(
                    "a write of key " + number + " through " + store.name(),
                    () -> send(store, number, new Call.Put(number)) instanceof Outcome.Written);
        }
    }

    private void read(LocalCluster cluster, int first) {
        for (int number : numbers(first)) {
            ServerProcess store = cluster.stores().getFirst();
            cluster.await(
                    "key " + number,
                    () -> send(store, number, new Call.Get()) instanceof Outcome.Found found
                            && found.value() == number);
        }
    }

    private static List<Integer> numbers(int first) {
        return IntStream.range(first, first + 30).boxed().toList();
    }

    private Outcome send(ServerProcess store, int number, Call call) {
        try {
            return client.send(store.ports().url(), "key/" + number, call, Duration.ofSeconds(10));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static String urls(List<ServerProcess> stores) {
        return stores.stream().map(store -> store.ports().url()).collect(Collectors.joining(","));
    }
}
