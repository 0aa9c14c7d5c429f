package dev.ashlar.acceptance.placement;

import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.common.cluster.ClusterView;

/** The replication factor can be raised while the cluster runs. */
@Tag("faults")
class ReplicationFactorTest {
    private static final String SETTING = "ASHLAR_REPLICATION_FACTOR";

    @Test
    void higherFactorAddsReplicasToEveryShard() {
        Settings one = (name, environment) -> environment.replace(SETTING, "1");
        try (LocalCluster cluster = LocalCluster.start("replication-factor", new ClusterSize(3, 1, 2), one)) {
            ServerProcess coordinator = cluster.coordinators().getFirst();
            cluster.await("one replica of each shard", () -> haveVoters(cluster, coordinator, 1));
            coordinator.terminate();

            ServerProcess restarted = coordinator.with(Map.of(SETTING, "3"));
            restarted.start();
            try {
                cluster.await("three replicas of each shard", () -> haveVoters(cluster, restarted, 3));
            } finally {
                restarted.terminate();
            }
        }
    }

    private static boolean haveVoters(LocalCluster cluster, ServerProcess coordinator, int wanted) {
        return cluster.view(coordinator)
                .filter(ClusterView::authoritative)
                .filter(view -> !view.shards().isEmpty()
                        && view.shards().stream()
                                .allMatch(shard -> shard.replicas().stream()
                                                .filter(replica ->
                                                        replica.kind().equals("voter"))
                                                .count()
                                        == wanted))
                .isPresent();
    }
}
