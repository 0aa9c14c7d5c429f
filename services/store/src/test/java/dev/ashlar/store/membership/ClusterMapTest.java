package dev.ashlar.store.membership;

import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.cluster.HeartbeatResponse;
import dev.ashlar.common.error.ApiException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class ClusterMapTest {
    private final ClusterMap map = new ClusterMap();

    /** Regression: a starting store told clients to finalize a finalized cluster, and they did not retry. */
    @Test
    void onlyACoordinatorCanConfirmThatTheClusterIsNotFinalized() {
        assertRetryable();

        heartbeat(3);
        assertThatCode(() -> map.confirmBelowFormat(4)).doesNotThrowAnyException();

        heartbeat(4);
        assertRetryable();
    }

    private void heartbeat(int format) {
        map.update(new HeartbeatResponse(false, 0, List.of(), List.of(), List.of(), format, 0));
    }

    private void assertRetryable() {
        assertThatThrownBy(() -> map.confirmBelowFormat(4))
                .isInstanceOfSatisfying(
                        ApiException.class,
                        refused -> assertThat(refused.code().status()).isEqualTo(503));
    }
}
