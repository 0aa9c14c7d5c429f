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

import static org.assertj.core.api.Assertions.assertThat;

/** A forced sync: the new StatefulSet creates no pod while the old ones run, so none of them may wait for a successor. */
@Tag("faults")
class ReplacedStatefulSetTest {
    private static final String SET = """
            {"spec": {"replicas": 3}, "status": {"observedGeneration": 1, "replicas": %d}}""";

    @Test
    void oldPodsStopWithoutWaitingForEachOther(@TempDir Path account) throws IOException {
        Files.writeString(account.resolve("token"), "unused without TLS");
        try (FakeApiServer api = new FakeApiServer(account)) {
            api.merge("statefulsets/coordinator", SET.formatted(3));
            api.merge("statefulsets/store", SET.formatted(3));
            try (LocalCluster cluster = LocalCluster.start("replaced-set", ClusterSize.STANDARD, (_, environment) -> {
                environment.putAll(api.environment());
                environment.put("ASHLAR_STOP_TIMEOUT_MS", "540000");
            })) {
                // Coordinators do not wait anyway once the stores are gone.
                replace(api, "coordinator", cluster, cluster.coordinators());
                replace(api, "store", cluster, cluster.stores());
            }
        }
    }

    private static void replace(FakeApiServer api, String set, LocalCluster cluster, List<ServerProcess> pods) {
        api.merge("statefulsets/" + set, SET.formatted(0));

        pods.forEach(ServerProcess::askToStop);

        cluster.await("the end of each " + set, () -> pods.stream().noneMatch(ServerProcess::isAlive));
        assertThat(pods).noneMatch(pod -> pod.logContains("stopping although"));
    }
}
