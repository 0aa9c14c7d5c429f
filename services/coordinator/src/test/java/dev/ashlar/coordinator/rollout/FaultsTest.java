package dev.ashlar.coordinator.rollout;

import java.nio.file.Path;
import java.util.List;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.coordinator.rollout.Condition.Cause;
import dev.ashlar.coordinator.rollout.Faults.DownPod;

import static dev.ashlar.coordinator.rollout.Condition.SERVING;
import static org.assertj.core.api.Assertions.assertThat;

class FaultsTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    void aMissingImageIsNamed(@TempDir Path account) throws Exception {
        JsonNode set = JSON.readTree("""
                {"metadata": {"name": "coordinator"}, "spec": {"replicas": 3}, "status": {"readyReplicas": 1}}""");
        try (ApiServerStub server = new ApiServerStub(account, "127.0.0.1")) {
            server.others.put("coordinator-0", """
                    {"status": {"conditions": [{"type": "Ready", "status": "True"}]}}""");
            server.others.put("coordinator-1", "");
            server.others.put("coordinator-2", """
                    {"metadata": {"name": "coordinator-2"}, "status": {"containerStatuses": [{"name": "coordinator",
                      "state": {"waiting": {"reason": "ImagePullBackOff", "message": "pulling coordinator:typo"}}}]}}""");

            Condition condition =
                    new Faults(new StatefulSets(server.resources).downPods(set, 0), List.of()).over(SERVING, SERVING);

            assertThat(condition.health()).isEqualTo("degraded");
            assertThat(condition.warning().orElseThrow())
                    .startsWith("pod_failing: ")
                    .contains("revert", "coordinator-2 is in ImagePullBackOff: pulling coordinator:typo");
        }
    }

    @Test
    void aPodFailsFromItsFirstBackOffUntilItIsUp() {
        assertThat(down("coordinator-2", "unready").over(SERVING, SERVING)).isEqualTo(SERVING);

        Condition failing = down("coordinator-2", "CrashLoopBackOff").over(SERVING, SERVING);

        assertThat(failing.cause()).isEqualTo(Cause.POD_FAILING);
        assertThat(down("coordinator-2", "unready").over(SERVING, failing)).isEqualTo(failing);
        assertThat(down("coordinator-1", "unready").over(SERVING, failing)).isEqualTo(SERVING);
    }

    @ParameterizedTest
    @CsvSource({
        "certificate_expiring, SERVING,      SERVING,     Cure.",
        "certificate_critical, SERVING,      CERTIFICATE, Renew it.",
        "certificate_critical, KEYS_UNKNOWN, CERTIFICATE, Renew it.",
        "certificate_critical, NO_QUORUM,    NO_QUORUM,   Renew it. Cure."
    })
    void aCertificateIsDegradedOnlyNearItsEndAndHidesNoOutage(
            String code, Cause ofCluster, Cause cause, String message) {
        Faults faults = new Faults(List.of(), List.of(code + ": Renew it"));

        assertThat(faults.over(new Condition(ofCluster, "Cure."), SERVING)).isEqualTo(new Condition(cause, message));
    }

    @Test
    void aNewLeaderDoesNotKeepAFaultThatHasEnded() {
        assertThat(new ConditionRule(new Condition(Cause.CERTIFICATE, "Renew it."), 0).last())
                .isEqualTo(Condition.STARTING);
    }

    private static Faults down(String pod, String state) {
        return new Faults(List.of(new DownPod(pod, state, "")), List.of());
    }
}
