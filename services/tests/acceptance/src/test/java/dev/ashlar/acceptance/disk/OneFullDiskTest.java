package dev.ashlar.acceptance.disk;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.SmallDisk;
import dev.ashlar.acceptance.history.History;
import dev.ashlar.acceptance.workload.ShardProbes;
import dev.ashlar.common.cluster.ReplicaInfo;
import dev.ashlar.common.cluster.ShardInfo;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * One of three disks is full: other stores take over the leaderships of its store, and all shards accept writes (S9).
 */
@Tag("campaign")
class OneFullDiskTest {
    private static final int BULK_BYTES = 512 << 10;

    @Test
    void leadershipsAvoidFullDisk() throws Exception {
        Optional<SmallDisk> mounted = SmallDisk.mount();
        Assumptions.assumeTrue(mounted.isPresent(), "needs the right to mount a tmpfs");
        ClusterSize size = new ClusterSize(3, 1, 6);
        try (SmallDisk disk = mounted.get();
                LocalCluster cluster = LocalCluster.start("one-full-disk", size, (name, environment) -> {
                    if (name.equals("store-1")) {
                        disk.use(name, environment);
                    }
                })) {
            ServerProcess full = cluster.stores().get(1);
            cluster.await("store-1 to lead shards", () -> led(cluster, full) > 0);
            disk.fill();
            StoreClient client = new StoreClient();
            cluster.await("its shards to be led by others", () -> {
                // The log checks the free space after some amount of writes. The result of these writes does not
                // matter.
                client.put(cluster.stores().getFirst(), "bulk", new byte[BULK_BYTES]);
                return led(cluster, full) == 0;
            });
            assertThat(cluster.view(full).orElseThrow().problems())
                    .anyMatch(problem -> problem.startsWith("disk_full"));
            write(cluster, size);
            disk.makeRoom();
            cluster.await("store-1 to lead again", () -> led(cluster, full) > 0);
        }
    }

    /** Writes once to every shard; fails unless all writes are acknowledged. */
    private static void write(LocalCluster cluster, ClusterSize size) {
        new ShardProbes(size.shards(), new History(), new AtomicLong())
                .untilWritable(
                        cluster.stores().stream()
                                .map(store -> store.ports().url())
                                .toList(),
                        System.nanoTime(),
                        LocalCluster.WAIT_MAX);
    }

    /** Number of shards that a store leads, according to the coordinators. */
    private static long led(LocalCluster cluster, ServerProcess store) {
        return cluster.view(cluster.coordinators().getFirst()).orElseThrow().shards().stream()
                .filter(shard -> leader(shard)
                        .filter(id -> id.startsWith(store.name() + "."))
                        .isPresent())
                .count();
    }

    private static Optional<String> leader(ShardInfo shard) {
        return shard.replicas().stream()
                .filter(replica -> replica.replica() == shard.leaderReplica())
                .map(ReplicaInfo::store)
                .findFirst();
    }
}
