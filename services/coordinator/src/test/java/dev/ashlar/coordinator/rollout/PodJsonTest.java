package dev.ashlar.coordinator.rollout;

import java.io.IOException;
import java.time.Instant;

import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class PodJsonTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long NOW_S = 1_000_000;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            store | CreateContainerConfigError | is not ready: CreateContainerConfigError: why
            store | ImagePullBackOff           | is in ImagePullBackOff: why
            store | CrashLoopBackOff           | is in CrashLoopBackOff: OOMKilled, exit code 137
            proxy | CrashLoopBackOff           | is not ready: container proxy: OOMKilled, exit code 137
            """)
    void waitingContainerShowsItsCause(String name, String reason, String text) throws IOException {
        Pod pod = pod("""
                "containerStatuses": [{"name": "%s", "state": {"waiting": {"reason": "%s", "message": "why"}},
                  "lastState": {"terminated": {"reason": "OOMKilled", "exitCode": 137}}}]""".formatted(name, reason));

        assertThat(pod.describe()).isEqualTo("store-2 " + text);
    }

    @Test
    void unschedulablePodShowsItsCause() throws IOException {
        Pod pod = pod("""
                "conditions": [{"type": "PodScheduled", "reason": "Unschedulable", "message": "3 Insufficient cpu"}]""");

        assertThat(pod.describe()).isEqualTo("store-2 is not ready: Unschedulable: 3 Insufficient cpu");
    }

    /** A return skips its verdicts if most pods have a cause. */
    @ParameterizedTest
    @CsvSource({"0, ''", "120, ''", "121, ContainerCreating for over 120 s; see the events of the pod"})
    void containerThatIsBeingCreatedHasACauseOnlyWhenOverdue(long scheduledAgoS, String cause) throws IOException {
        Pod pod = pod("""
                "conditions": [{"type": "PodScheduled", "status": "True", "lastTransitionTime": "%s"}],
                "containerStatuses": [{"name": "store", "state": {"waiting": {"reason": "ContainerCreating"}}}]""".formatted(Instant.ofEpochSecond(NOW_S - scheduledAgoS)));

        assertThat(pod.cause()).isEqualTo(cause);
    }

    @Test
    void endOfTheLogIsOneShortLineWithoutStackFrames() throws IOException {
        String log = "😀".repeat(500) + "\nbad\033value!\n" + "\tat a.B.c(B.java:1)\n".repeat(30) + "\t... 3 more\n";

        Pod pod = pod("""
                "containerStatuses": [{"name": "store",
                  "state": {"terminated": {"reason": "Error", "exitCode": 1, "message": %s}}}]""".formatted(JSON.writeValueAsString(log)));

        assertThat(pod.cause()).matches("Error, exit code 1, last log lines: +(😀){183} / bad value!");
    }

    /** Regression: any token may read the status, and saw other teams' keys and callers there. */
    @Test
    void endOfTheLogHasNoLineOfTheAuditOrTheAccessLog() throws IOException {
        String log = "x".repeat(2048) + """
                /cut/by/the/kubelet/ deleted=3
                INFO [ChangeAudit] audit=range_deleted token=alice client=10.0.0.7 keyspace=team-b prefix=web/ deleted=12
                ERROR ASHLAR_ELECTION_MS=2 is too low
                {"message":"api=http method=PUT path=/v1/kv/a token=alice client=10.0.0.7"}
                """;

        Pod pod = pod("""
                "containerStatuses": [{"name": "store",
                  "state": {"terminated": {"reason": "Error", "exitCode": 1, "message": %s}}}]""".formatted(JSON.writeValueAsString(log)));

        assertThat(pod.cause()).isEqualTo("Error, exit code 1, last log lines: ERROR ASHLAR_ELECTION_MS=2 is too low");
    }

    @ParameterizedTest
    @CsvSource({
        "False, '',                     True,  '',      true",
        "True,  '',                     True,  Unknown, true",
        "False, ContainersNotReady,     False, Error,   false",
        "False, ReadinessGatesNotReady, True,  '',      false",
        "True,  '',                     True,  '',      false"
    })
    void lostNodeDiffersFromAFailedStore(String ready, String why, String containers, String ended, boolean isLost)
            throws IOException {
        Pod pod = pod("""
                "conditions": [{"type": "Ready", "status": "%s", "reason": "%s"}, {"type": "ContainersReady", "status": "%s"}],
                "containerStatuses": [{"name": "store", "lastState": {"terminated": {"reason": "%s"}}}]""".formatted(ready, why, containers, ended));

        assertThat(pod.hasLostNode()).isEqualTo(isLost);
    }

    private static Pod pod(String status) throws IOException {
        return new PodJson(JSON.readTree("{\"status\": {" + status + "}}"), "store", NOW_S)
                .toPod(2, JSON.createObjectNode());
    }
}
