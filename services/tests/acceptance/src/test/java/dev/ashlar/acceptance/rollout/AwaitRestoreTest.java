package dev.ashlar.acceptance.rollout;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.backup.job.JobCommand;
import dev.ashlar.common.cluster.ClusterView;

import static org.assertj.core.api.Assertions.assertThat;

/** A new cluster on Kubernetes waits, and its coordinator runs the Job init. The test plays that Job's controller. */
@Tag("faults")
class AwaitRestoreTest {
    private static final String CRON_JOB = "cronjobs/backup";
    private static final String JOB = "jobs/init";

    /** Regression: after 30 s without the API server, the cluster formed empty and served. */
    @Test
    void aClusterIsNotReadyUntilAJobLetsItForm(@TempDir Path account, @TempDir Path claim) throws IOException {
        try (FakeApiServer api = new FakeApiServer(account)) {
            api.merge(CRON_JOB, """
                    {"spec": {"jobTemplate": {"spec": {"backoffLimit": 3, "template": {"spec": {"containers": [
                      {"name": "proxy"},
                      {"name": "backup", "args": ["backup", "/backup"], "envFrom": [{"secretRef": {"name": "own"}}]}]}}}}}}""");
            api.setUnavailable(true);
            Settings settings = (name, environment) -> {
                if (name.startsWith("coordinator")) {
                    environment.putAll(api.environment());
                    environment.put("ASHLAR_AWAIT_RESTORE", "true");
                }
            };

            try (LocalCluster cluster =
                    LocalCluster.start("await-restore", new ClusterSize(1, 1, 1), settings, _ -> {})) {
                awaitProblem(cluster, "the Job init cannot be started");
                api.setUnavailable(false);
                awaitProblem(cluster, "waiting for a restore");
                assertThat(api.get(JOB).isMissingNode())
                        .as("a restore is listed")
                        .isTrue();

                api.merge(CRON_JOB, annotated("init", "wanted"));
                assertThat(awaitContainer(cluster, api)).contains("[\"init\",\"/backup\"]", "\"own\"");
                api.merge(JOB, failed("BackoffLimitExceeded"));
                awaitProblem(cluster, "could not check the claim");
                api.merge(JOB, failed("PodFailurePolicy"));
                awaitProblem(cluster, "there are backups");

                api.merge(CRON_JOB, annotated("wipe", "old"));
                api.remove(JOB);
                assertThat(awaitContainer(cluster, api)).contains("--replace=old", "ASHLAR_KEYSPACES_DIR");
                assertThat(cluster.isReady(cluster.coordinators().getFirst())).isFalse();

                String store = cluster.stores().getFirst().ports().url();
                assertThat(JobCommand.run(new String[] {"init", claim.toString()}, Map.of("ASHLAR_STORE_URL", store)))
                        .isZero();

                cluster.awaitLeaders();
                cluster.awaitReady(cluster.coordinators().getFirst());
            }
        }
    }

    private static String awaitContainer(LocalCluster cluster, FakeApiServer api) {
        cluster.await("the Job", () -> api.get(JOB).isObject());
        return api.get(JOB).at("/spec/template/spec/containers/1").toString();
    }

    private static String annotated(String name, String value) {
        return "{\"metadata\": {\"annotations\": {\"ashlar.dev/%s\": \"%s\"}}}".formatted(name, value);
    }

    private static String failed(String reason) {
        return """
                {"status": {"conditions": [{"type": "Failed", "status": "True", "reason": "%s"}]}}""".formatted(reason);
    }

    private static void awaitProblem(LocalCluster cluster, String problem) {
        cluster.await(problem, () -> cluster.view(cluster.coordinators().getFirst())
                .map(ClusterView::problems)
                .toString()
                .contains(problem));
    }
}
