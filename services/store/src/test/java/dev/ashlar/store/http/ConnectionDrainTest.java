package dev.ashlar.store.http;

import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ConnectionDrainTest {
    private final ConnectionDrain drain = new ConnectionDrain();

    private static long ms(long ms) {
        return TimeUnit.MILLISECONDS.toNanos(ms);
    }

    @Test
    void isOverWhenRequestsHaveCeased() {
        drain.begin(ms(0));

        assertThat(drain.isOver(ms(299))).isFalse();
        assertThat(drain.isOver(ms(300))).isTrue();
    }

    @Test
    void onKubernetesAQuietStoreWaitsUntilNoServiceNamesIt() {
        drain.probed(ms(0));
        drain.begin(ms(500));
        drain.probed(ms(1_000));

        assertThat(drain.isOver(ms(1_999)))
                .as("one failed probe is not enough for the kubelet")
                .isFalse();

        drain.probed(ms(2_000));

        assertThat(drain.isOver(ms(2_999))).isFalse();
        assertThat(drain.isOver(ms(3_000))).isTrue();
    }
}
