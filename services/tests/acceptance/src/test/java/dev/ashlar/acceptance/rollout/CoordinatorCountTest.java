package dev.ashlar.acceptance.rollout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.placement.Members;

import static org.assertj.core.api.Assertions.assertThat;

/** The voters of the coordinators follow the replicas of their StatefulSet. */
@Tag("faults")
class CoordinatorCountTest {
    private static final String SET = "statefulsets/coordinator";

    /** Exit codes after SIGTERM. */
    private static final List<Integer> STOPPED = List.of(0, 143);

    @Test
    void threeShrinkToOneAndReturnWithTheirDisks(@TempDir Path account) throws IOException {
        Files.writeString(account.resolve("token"), "unused without TLS");
        try (FakeApiServer api = new FakeApiServer(account)) {
            scale(api, 3);
            try (LocalCluster cluster =
                    LocalCluster.start("coordinator-count", new ClusterSize(1, 3, 1), (name, environment) -> {
                        if (name.startsWith("coordinator")) {
                            environment.putAll(api.environment());
                            environment.put("ASHLAR_STOP_TIMEOUT_MS", "540000");
                        }
                    })) {
                ServerProcess first = cluster.coordinators().getFirst();
                List<ServerProcess> surplus = cluster.coordinators().subList(1, 3);
                String clusterId = Members.view(cluster).orElseThrow().clusterId();
                // So that a surplus coordinator leads, and must hand over.
                first.kill();
                cluster.await("another leader", () -> Members.view(cluster).isPresent());
                first.start();
                awaitVoters(cluster, 3);

                scale(api, 1);
                List<Integer> exits =
                        surplus.parallelStream().map(ServerProcess::terminate).toList();

                assertThat(exits).isSubsetOf(STOPPED);
                assertThat(surplus).noneMatch(pod -> pod.logContains("stopping although"));
                awaitVoters(cluster, 1);
                assertThat(first.terminate()).isIn(STOPPED);
                first.start();
                awaitVoters(cluster, 1);

                // A founding member gives up its disk and exits, and Kubernetes restarts it.
                scale(api, 3);
                surplus.forEach(ServerProcess::start);
                surplus.forEach(pod -> pod.awaitExit(120));
                assertThat(surplus).allMatch(pod -> pod.logContains("the group has removed this coordinator"));
                surplus.forEach(ServerProcess::start);
                awaitVoters(cluster, 3);

                // A member that has joined keeps its disk.
                scale(api, 1);
                assertThat(surplus.parallelStream()
                                .map(ServerProcess::terminate)
                                .toList())
                        .isSubsetOf(STOPPED);
                awaitVoters(cluster, 1);
                scale(api, 3);
                surplus.forEach(ServerProcess::start);

                awaitVoters(cluster, 3);
                first.kill();
                cluster.await("a leader among those that returned", () -> Members.view(cluster)
                        .filter(view -> view.clusterId().equals(clusterId))
                        .isPresent());
            }
        }
    }

    private static void scale(FakeApiServer api, int replicas) {
        api.merge(SET, "{\"spec\": {\"replicas\": " + replicas + "}}");
    }

    private static void awaitVoters(LocalCluster cluster, int count) {
        cluster.await(count + " healthy voters", () -> Members.view(cluster)
                .filter(view ->
                        view.coordinators().size() == count && view.problems().isEmpty())
                .isPresent());
    }
}
