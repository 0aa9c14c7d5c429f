package dev.ashlar.store.membership;

import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.store.membership.StallDetector.Position;

import static org.assertj.core.api.Assertions.assertThat;

/** Time without progress of replicas that have to catch up. */
class StallDetectorTest {
    /** Regression: progress of a busy replica counted for one that stood still, and the store never became ready. */
    @Test
    void whatGoesOnInReplicasThatLackNothingIsNoProgressOfTheOthers() {
        StallDetector progress = new StallDetector();
        for (int second = 0; second < 60; second++) {
            List<Position> positions =
                    List.of(new Position(0, false, 0, 70, 0), new Position(1, true, 3, 1_000 + 500L * second, 0));
            assertThat(progress.standstillMs(positions, 10_000 + 1_000L * second))
                    .isEqualTo(1_000L * second);
        }
        assertThat(progress.standstillMs(List.of(new Position(0, true, 900, 70, 0)), 80_000))
                .as("it has a leader")
                .isZero();
    }

    @Test
    void everyStepOnIsProgressAndBeginsTheTimeAnew() {
        StallDetector progress = new StallDetector();
        assertThat(progress.standstillMs(List.of(new Position(0, true, 500, 1_000, 0)), 10_000))
                .isZero();
        assertThat(progress.standstillMs(List.of(new Position(0, true, 500, 1_000, 0)), 15_000))
                .isEqualTo(5_000);
        assertThat(progress.standstillMs(List.of(new Position(0, true, 400, 1_000, 0)), 16_000))
                .as("fewer entries lacked")
                .isZero();
        assertThat(progress.standstillMs(List.of(new Position(0, true, 900, 1_001, 0)), 17_000))
                .as("entries were applied")
                .isZero();
        assertThat(progress.standstillMs(List.of(new Position(0, true, 900, 900, 5 << 20)), 17_500))
                .as("a snapshot arrives, of which nothing is applied before it is whole")
                .isZero();
        assertThat(progress.standstillMs(List.of(new Position(0, true, 500, 900, 0)), 18_500))
                .as("back and forth is none")
                .isEqualTo(1_000);
        assertThat(progress.standstillMs(List.of(new Position(0, false, 400, 1_001, 0)), 19_500))
                .isEqualTo(2_000);
        assertThat(progress.standstillMs(List.of(new Position(0, true, 0, 1_001, 0)), 20_000))
                .as("none is behind")
                .isZero();
    }

    @Test
    void aReplicaThatGetsOnIsWaitedForWhileAnotherLosesItsLeaderNowAndThen() {
        StallDetector progress = new StallDetector();
        for (int second = 0; second < 600; second++) {
            Position getsOn = new Position(0, true, 50_000, 500_000 + second, 0);
            Position flaps = new Position(1, second % 10 != 5, 0, 900_000 + second, 0);
            assertThat(progress.standstillMs(List.of(getsOn, flaps), 1_000L * second))
                    .isZero();
        }
    }

    /** Regression: progress of a busy replica counted for one that stood still, and the store never became ready. */
    @Test
    void aBusyReplicaThatIsBehindNowAndThenDoesNotHideOneThatStandsStill() {
        StallDetector progress = new StallDetector();
        long longest = 0;
        for (int second = 0; second < 600; second++) {
            Position stands = new Position(0, false, 0, 70, 0);
            Position busy = new Position(1, true, second % 3 == 0 ? 500 : 3, 1_000 + 900L * second, 0);
            longest = Math.max(longest, progress.standstillMs(List.of(stands, busy), 1_000L * second));
        }
        assertThat(longest).isEqualTo(599_000);
    }
}
