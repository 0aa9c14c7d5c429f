package dev.ashlar.acceptance.placement;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Coordinators lose their disks one after the other, until all founding disks are lost. Each coordinator comes back as
 * a new member by itself, and the state of the group is preserved. The last disk is not lost but damaged.
 */
@Tag("faults")
class LostCoordinatorDiskTest {
    @Test
    void everyCoordinatorLosesItsDiskOnce() throws IOException {
        try (LocalCluster cluster = LocalCluster.start("lost-coordinator-disk", new ClusterSize(1, 3, 1))) {
            String clusterId = Members.view(cluster).orElseThrow().clusterId();
            for (ServerProcess coordinator : cluster.coordinators()) {
                coordinator.kill();
                if (coordinator.equals(cluster.coordinators().getLast())) {
                    damageUntilItGivesUpItsDisk(cluster, coordinator);
                } else {
                    cluster.loseDisk(coordinator);
                }
                coordinator.start();
                // A coordinator is ready when it follows the leader; the cluster is healthy only when all coordinators
                // answer.
                cluster.awaitReady(coordinator);
                cluster.await("three coordinators that answer", () -> isWell(cluster, clusterId));
            }
            List<ServerProcess> left = cluster.coordinators();
            left.getFirst().kill();
            cluster.await("a leader among two new members", () -> Members.view(cluster)
                    .isPresent());
            assertThat(Members.view(cluster).orElseThrow().clusterId()).isEqualTo(clusterId);
        }
    }

    /** Regression: all three asked to join the lost cluster, and waited for its leader forever. */
    @Test
    void aNewClusterFormsIfAllDisksAreLostWhileTheFirstCoordinatorAsksToJoin() {
        try (LocalCluster cluster = LocalCluster.start("stranded-coordinator", new ClusterSize(1, 3, 1))) {
            String lostId = Members.view(cluster).orElseThrow().clusterId();
            List<ServerProcess> coordinators = cluster.coordinators();
            ServerProcess first = coordinators.getFirst();
            ServerProcess last = coordinators.getLast();
            for (ServerProcess process : cluster.processes()) {
                if (!process.equals(last)) {
                    process.kill();
                    cluster.loseDisk(process);
                }
            }
            first.start();
            cluster.await("the request to join", () -> first.logContains("joining cluster " + lostId));

            last.kill();
            cluster.loseDisk(last);
            cluster.processes().stream()
                    .filter(process -> !process.equals(first))
                    .forEach(ServerProcess::start);

            cluster.await("the first coordinator to give up", () -> !first.isAlive());
            assertThat(first.logContains("the empty log was moved")).isTrue();
            first.start();
            cluster.processes().forEach(cluster::awaitReady);
            assertThat(Members.view(cluster).orElseThrow().clusterId()).isNotEqualTo(lostId);
        }
    }

    private static void damageUntilItGivesUpItsDisk(LocalCluster cluster, ServerProcess coordinator)
            throws IOException {
        Files.writeString(coordinator.dataDir().resolve("state/CURRENT"), "damaged");
        cluster.await("the damaged data to be set aside", () -> {
            if (coordinator.isAlive()) {
                return false;
            }
            boolean isSetAside = Files.exists(coordinator.dataDir().resolve("damaged/state/CURRENT"));
            if (!isSetAside) {
                coordinator.start();
            }
            return isSetAside;
        });
    }

    private static boolean isWell(LocalCluster cluster, String clusterId) {
        return Members.view(cluster)
                .filter(view -> view.clusterId().equals(clusterId)
                        && view.coordinators().size() == 3
                        && view.problems().isEmpty())
                .isPresent();
    }
}
