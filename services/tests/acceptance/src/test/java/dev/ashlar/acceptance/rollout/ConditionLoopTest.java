package dev.ashlar.acceptance.rollout;

import java.io.IOException;
import java.nio.file.Path;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** Real processes report their health to a fake API server. */
@Tag("faults")
class ConditionLoopTest {
    private static final String COORDINATORS = "statefulsets/coordinator";

    private FakeApiServer api;
    private LocalCluster cluster;

    @BeforeEach
    void start(@TempDir Path account) throws IOException {
        api = new FakeApiServer(account);
        api.merge(COORDINATORS, "{\"metadata\": {\"generation\": 7}, \"spec\": {\"replicas\": 1}}");
        scaleStores(3);
        cluster = LocalCluster.start("condition", new ClusterSize(3, 1, 2), (name, environment) -> {
            if (name.startsWith("coordinator")) {
                environment.putAll(api.environment());
                environment.put("ASHLAR_AUTOMATIC_ROLLOUT", "true");
                environment.put("POD_REVISION", "ours");
            }
        });
    }

    @AfterEach
    void stop() {
        cluster.close();
        api.close();
    }

    @Test
    void theAnnotationsAndTheStatusFollowEachFault() {
        awaitCause("serving");
        assertThat(annotation("health-generation")).isEqualTo("7");
        assertThat(annotation("health-revision")).isEqualTo("ours");

        api.merge("jobs", "{\"items\": []}");
        api.merge("cronjobs/backup", """
                {"metadata": {"creationTimestamp": "1970-01-01T00:00:01Z"}, "spec": {"schedule": "30 2 * * *"},
                 "status": {"lastSuccessfulTime": "1970-01-01T00:00:02Z"}}
                """);
        awaitInStatus("backup_overdue: ");
        awaitInStatus("\"last_success_ms\":2000");

        store().send("PUT", "/v1/restore", "");
        awaitCause("restoring");
        store().send("POST", "/v1/restore", "");
        awaitCause("serving");

        api.setUnavailable(true);
        awaitInStatus("health_unreported: ");
        api.setUnavailable(false);

        scaleStores(1);
        awaitCause("too-few-stores");
        awaitInStatus("too_few_stores: ");
        scaleStores(0);
        awaitCause("");
        scaleStores(3);
        awaitCause("serving");

        cluster.stores().subList(1, 3).forEach(ServerProcess::freeze);
        awaitCause("no-quorum");
        assertThat(annotation("health")).isEqualTo("degraded");
        cluster.stores().subList(1, 3).forEach(ServerProcess::thaw);
        awaitCause("serving");
    }

    private void scaleStores(int replicas) {
        api.merge(LocalStatefulSet.SET, "{\"spec\": {\"replicas\": " + replicas + "}}");
    }

    private Http store() {
        return new Http(cluster.stores().getFirst().ports().url(), "");
    }

    private String annotation(String name) {
        return api.get(COORDINATORS)
                .at("/metadata/annotations")
                .path("status.ashlar.dev/" + name)
                .asText();
    }

    private void awaitCause(String cause) {
        cluster.await(
                "the cause '" + cause + "'", () -> annotation("health-cause").equals(cause));
    }

    private void awaitInStatus(String text) {
        cluster.await(
                text, () -> store().get("/v1/cluster?live=true").toString().contains(text));
    }
}
