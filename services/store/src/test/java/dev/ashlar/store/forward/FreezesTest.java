package dev.ashlar.store.forward;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class FreezesTest {
    private static final long MS = 1_000_000;

    private final Freezes freezes = new Freezes(0);

    private void run(long fromMs, long toMs) {
        for (long ms = fromMs; ms <= toMs; ms += 250) {
            freezes.runs(ms * MS);
        }
    }

    @Test
    void onARunningLoopARequestHasJustArrived() {
        assertThat(freezes.arrivalNanos(MS)).isEqualTo(MS);
        run(250, 5_000);

        assertThat(freezes.arrivalNanos(5_100 * MS)).isEqualTo(5_100 * MS);
    }

    @Test
    void whatIsReadAfterAFreezeIsAsOldAsTheFreeze() {
        run(0, 5_000);

        assertThat(freezes.arrivalNanos(90_000 * MS)).as("before the timer").isEqualTo(5_000 * MS);
        run(90_000, 91_000);
        assertThat(freezes.arrivalNanos(91_000 * MS)).isEqualTo(5_000 * MS);
        run(91_000, 92_000);
        assertThat(freezes.arrivalNanos(92_000 * MS)).isEqualTo(92_000 * MS);
    }
}
