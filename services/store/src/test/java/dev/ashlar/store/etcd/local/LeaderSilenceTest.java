package dev.ashlar.store.etcd.local;

import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class LeaderSilenceTest {
    private final LeaderSilence silence = new LeaderSilence();

    private void askAt(long ms) {
        silence.asked(TimeUnit.MILLISECONDS.toNanos(ms));
    }

    @Test
    void theLeaderIsLostAfterRequestsInVainUntilOneIsAnswered() {
        for (long ms = 0; ms < LeaderSilence.LIMIT_MS; ms += 200) {
            askAt(ms);
            assertThat(silence.isTooLong()).isFalse();
        }

        askAt(LeaderSilence.LIMIT_MS);
        assertThat(silence.isTooLong()).isTrue();

        silence.heard();
        askAt(LeaderSilence.LIMIT_MS + 200);
        assertThat(silence.isTooLong()).isFalse();
    }

    @Test
    void aPauseOfThisStoreIsNoSilenceOfTheLeader() {
        askAt(0);

        // A periodic timer makes up for all ticks that it has missed.
        for (int missed = 0; missed < 35; missed++) {
            askAt(7_000);
        }

        assertThat(silence.isTooLong()).isFalse();
    }
}
