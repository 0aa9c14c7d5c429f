package dev.ashlar.raft.engine;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class TurnWatchTest {
    private static final long MS = 1_000_000L;

    private final TurnWatch watch = new TurnWatch(0);

    @Test
    void onlyTheBeginningOfALongDelayCountsAsAwakeTime() {
        turn(1, 2, 250);
        turn(250, 251, 500);
        assertThat(watch.awakeNanos()).isEqualTo(250 * MS);
        turn(2_500, 2_501, 2_750);
        assertThat(watch.awakeNanos()).isEqualTo((500 + 200) * MS);
        assertThat(watch.longestNanos(2_501 * MS)).isEqualTo(2_000 * MS);
    }

    @Test
    void aTurnThatDelaysTheNextOneCountsOnlyInPart() {
        turn(0, 2_000, 250);
        turn(2_000, 2_001, 2_250);
        assertThat(watch.awakeNanos()).isEqualTo((250 + 200) * MS);
        assertThat(watch.slowTurns()).isEqualTo(1);
    }

    @Test
    void ordinaryDelaysCountAsAwakeTime() {
        for (long beginsMs = 0; beginsMs <= 8_000; beginsMs += 80) {
            turn(beginsMs, beginsMs + 1, beginsMs + 10);
        }
        assertThat(watch.awakeNanos()).isEqualTo(8_000 * MS);
        assertThat(watch.slowTurns()).isZero();
    }

    @Test
    void theMaximumExpiresWithinTwoMinutes() {
        turn(0, 300, 400);
        assertThat(watch.longestNanos(59_000 * MS)).isEqualTo(300 * MS);
        assertThat(watch.longestNanos(121_000 * MS)).isZero();
        assertThat(watch.silenceNanos(2_000 * MS)).isEqualTo(2_000 * MS);
    }

    private void turn(long beginsMs, long endsMs, long nextMs) {
        watch.turnBegan(beginsMs * MS);
        watch.turnEnded(endsMs * MS, nextMs * MS);
    }
}
