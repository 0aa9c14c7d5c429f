package dev.ashlar.coordinator.stop;

import org.junit.jupiter.api.Test;

import dev.ashlar.coordinator.membership.Observed;

import static dev.ashlar.coordinator.stop.StoreStop.GONE_MS;
import static org.assertj.core.api.Assertions.assertThat;

class ShutdownTest {
    private static final long ELECTED = 1_000;
    private static final Observed SILENCE = Observed.nothing(ELECTED);

    private final Shutdown shutdown = new Shutdown();

    @Test
    void storesThatHaveStoppedAsPlannedAreGoneAtOnceAndSilentOnesLater() {
        assertThat(shutdown.storesGone(SILENCE, true, ELECTED)).isTrue();
        assertThat(shutdown.storesGone(SILENCE, false, ELECTED + GONE_MS - 1)).isFalse();
        assertThat(shutdown.storesGone(SILENCE, false, ELECTED + GONE_MS)).isTrue();
    }

    @Test
    void shutdownIsRememberedForAWhileOrUntilAStoreIsBack() {
        assertThat(shutdown.seenLately(ELECTED)).isFalse();

        shutdown.storesGone(SILENCE, true, ELECTED);
        assertThat(shutdown.seenLately(ELECTED + GONE_MS - 1)).isTrue();
        assertThat(shutdown.seenLately(ELECTED + GONE_MS)).isFalse();

        shutdown.storesGone(SILENCE, false, ELECTED + 1);
        assertThat(shutdown.seenLately(ELECTED + 1)).isFalse();

        shutdown.storesGone(SILENCE, true, ELECTED + 2);
        shutdown.storeIsBack();
        assertThat(shutdown.seenLately(ELECTED + 2)).isFalse();
    }
}
