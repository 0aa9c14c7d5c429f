package dev.ashlar.acceptance.rollout;

import java.io.IOException;
import java.nio.file.Path;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.common.cluster.ClusterView;

import static org.assertj.core.api.Assertions.assertThat;

/** A new cluster learns from an annotation of its StatefulSet whether it waits for a restore. */
@Tag("faults")
class AwaitRestoreTest {
    /** Regression: after 30 s without the API server, the cluster formed empty and served. */
    @Test
    void aClusterFormsOnlyWhenItHasReadThatItNeedNotWait(@TempDir Path account) throws IOException {
        try (FakeApiServer api = new FakeApiServer(account)) {
            api.merge(LocalStatefulSet.SET, annotated("\"true\""));
            api.setUnavailable(true);
            Settings settings = (name, environment) -> {
                if (name.startsWith("coordinator")) {
                    environment.putAll(api.environment());
                    environment.put("ASHLAR_AUTOMATIC_ROLLOUT", "true");
                }
            };

            try (LocalCluster cluster =
                    LocalCluster.start("await-restore", new ClusterSize(1, 1, 1), settings, _ -> {})) {
                awaitProblem(cluster, "waiting for the API server");
                api.setUnavailable(false);
                awaitProblem(cluster, "waiting for a restore");
                assertThat(cluster.view(cluster.coordinators().getFirst())
                                .orElseThrow()
                                .shards())
                        .isEmpty();

                api.merge(LocalStatefulSet.SET, annotated("null"));

                cluster.awaitLeaders();
            }
        }
    }

    private static String annotated(String value) {
        return "{\"spec\": {\"replicas\": 1}, \"metadata\": {\"annotations\": {\"ashlar.dev/await-restore\": " + value
                + "}}}";
    }

    private static void awaitProblem(LocalCluster cluster, String problem) {
        cluster.await(problem, () -> cluster.view(cluster.coordinators().getFirst())
                .map(ClusterView::problems)
                .toString()
                .contains(problem));
    }
}
