package dev.ashlar.node.stop;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.cluster.GateAnswer;

import static org.assertj.core.api.Assertions.assertThat;

class SafeStopTest {
    private static final long FOR_EVER_MS = 3_600_000;
    private static final GateAnswer HOLD = GateAnswer.of(List.of("shard 0: store-1 is down"));

    private final SafeStop stop = new SafeStop();
    private final AtomicInteger asked = new AtomicInteger();

    @Test
    void asksUntilStopIsAllowed() throws Exception {
        assertThat(stop.await(() -> asked.incrementAndGet() < 3 ? HOLD : GateAnswer.of(List.of()), FOR_EVER_MS))
                .isTrue();
        assertThat(asked).hasValue(3);
    }

    @Test
    void aSecondSignalEndsTheWait() throws Exception {
        boolean allowed = stop.await(
                () -> {
                    stop.endWait();
                    return HOLD;
                },
                FOR_EVER_MS);
        assertThat(allowed).isFalse();
    }

    @Test
    void timeoutEndsTheWait() throws Exception {
        assertThat(stop.await(() -> HOLD, 1)).isFalse();
        assertThat(stop.await(
                        () -> {
                            asked.incrementAndGet();
                            return HOLD;
                        },
                        0))
                .isFalse();
        assertThat(asked).as("without any time nobody is asked").hasValue(0);
    }
}
