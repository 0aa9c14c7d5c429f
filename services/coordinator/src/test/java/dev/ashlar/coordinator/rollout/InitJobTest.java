package dev.ashlar.coordinator.rollout;

import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.coordinator.rollout.Condition.Cause;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class InitJobTest {
    private final InitJob job = new InitJob();
    private ApiServerStub api;

    @BeforeEach
    void start(@TempDir Path account) throws Exception {
        api = new ApiServerStub(account, "127.0.0.1");
        api.readStatus = 404;
    }

    @AfterEach
    void stop() {
        api.close();
    }

    @Test
    void noJobRunsWithoutTheCronJobOrWhileARestoreIsListed() throws Exception {
        assertThat(job.ensure(api.resources)).isEmpty();
        cronJob("\"ashlar.dev/wipe\": \"old\"");

        assertThat(job.ensure(api.resources)).isEmpty();

        assertThat(writes()).isEmpty();
    }

    /** Regression: a loss of the disks stayed Progressing for ever while a finished restore was still listed. */
    @Test
    void aFinishedRestoreFillsNoLaterCluster() throws Exception {
        cronJob("\"ashlar.dev/wipe\": \"\"");
        api.others.put("restore", "{\"status\": {\"active\": 1}}");
        assertThat(job.ensure(api.resources)).isEmpty();

        api.others.put("restore", "{\"status\": {\"succeeded\": 1}}");

        assertThat(job.ensure(api.resources).map(InitJob::condition).map(Condition::cause))
                .hasValue(Cause.DATA_LOST);
    }

    @Test
    void theJobHasTheBucketOfTheBackups() throws Exception {
        cronJob("\"ashlar.dev/init\": \"wanted\", \"ashlar.dev/wipe\": \"\"");

        job.ensure(api.resources);

        assertThat(writes())
                .singleElement()
                .asString()
                .startsWith("PATCH /apis/batch/v1/namespaces/n/jobs/init")
                .contains(
                        "{\"name\":\"init\",\"args\":[\"init\",\"/backup\"],\"envFrom\":[\"own\"]}",
                        "\"backoffLimit\":1");
    }

    @Test
    void aWipeNamesItsClusterAndSeesTheDeclaredKeyspaces() throws Exception {
        cronJob("\"ashlar.dev/init\": \"wanted\", \"ashlar.dev/wipe\": \"old\"");

        job.ensure(api.resources);

        assertThat(writes())
                .singleElement()
                .asString()
                .contains("--replace=old", "{\"name\":\"keyspaces\",\"optional\":true}");
    }

    @Test
    void aWipeGetsItsLongDeadlineOnlyOnceItsPodRuns() throws Exception {
        cronJob("\"ashlar.dev/init\": \"wanted\", \"ashlar.dev/wipe\": \"old\"");
        String wipe = """
                {"spec": {"activeDeadlineSeconds": 300, "template": "--replace=old"}, "status": {"ready": %d}}""";
        job.ensure(api.resources);
        api.others.put("init", wipe.formatted(0));
        job.ensure(api.resources);
        assertThat(writes()).singleElement().asString().contains("\"activeDeadlineSeconds\":300");

        api.others.put("init", wipe.formatted(1));
        job.ensure(api.resources);

        assertThat(writes()).hasSize(2).last().asString().contains("\"activeDeadlineSeconds\":21600");
    }

    @ParameterizedTest
    @CsvSource({"PodFailurePolicy, DATA_LOST", "BackoffLimitExceeded, INIT_FAILING", "DeadlineExceeded, INIT_FAILING"})
    void aFailureHoldsWhileTheNextJobRuns(String reason, Cause cause) throws Exception {
        cronJob("\"ashlar.dev/init\": \"wanted\"");
        api.others.put("init", """
                {"status": {"conditions": [{"type": "Failed", "status": "True", "reason": "%s"}]}}""".formatted(reason));
        assertThat(job.ensure(api.resources).map(InitJob::condition).map(Condition::cause))
                .hasValue(cause);

        api.others.remove("init");

        assertThat(job.ensure(api.resources).map(InitJob::condition).map(Condition::cause))
                .hasValue(cause);
        assertThat(writes()).hasSize(1);
    }

    @Test
    void aRefusedJobIsAnError() {
        cronJob("\"ashlar.dev/init\": \"wanted\"");
        api.writeStatus = 403;

        assertThatThrownBy(() -> job.ensure(api.resources)).isInstanceOf(Resources.Forbidden.class);
    }

    private void cronJob(String annotations) {
        api.others.put("backup", """
                {"metadata": {"annotations": {%s}},
                 "spec": {"jobTemplate": {"spec": {"backoffLimit": 3, "template": {"spec": {"containers": [
                   {"name": "proxy"}, {"name": "backup", "args": ["backup", "/backup"], "envFrom": ["own"]}]}}}}}}
                """.formatted(annotations));
    }

    private List<String> writes() {
        return api.requests.stream()
                .filter(request -> !request.startsWith("GET"))
                .toList();
    }
}
