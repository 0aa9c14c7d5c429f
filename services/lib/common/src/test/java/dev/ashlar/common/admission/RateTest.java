package dev.ashlar.common.admission;

import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RateTest {
    private static final long SECOND = 1_000_000_000;
    /** Clocks of this kind pass from the highest number to the lowest. */
    private static final long START = Long.MAX_VALUE - SECOND;

    private final Rate rate = new Rate(START);

    private static long after(long seconds) {
        return START + seconds * SECOND;
    }

    private long taken(int wanted, long now) {
        return IntStream.range(0, wanted).filter(i -> rate.take(now)).count();
    }

    @Test
    void someSecondsOfRequestsMayComeAtOnceAndThenThoseOfEachSecond() {
        rate.limit(100);

        assertThat(taken(1_000, START)).isEqualTo(500);
        assertThat(taken(1_000, after(1))).isEqualTo(100);
        assertThat(taken(1_000, after(3))).isEqualTo(200);
        assertThat(taken(1_000, after(100))).as("a long pause saves no more").isEqualTo(500);
    }

    @Test
    void laterRequestsPayForABatchBeyondTheLimit() {
        rate.limit(10);

        rate.charge(100, START);

        assertThat(taken(1_000, after(5))).isZero();
        assertThat(taken(1_000, after(6))).isEqualTo(10);
    }

    @Test
    void withoutALimitAllAreTakenUntilThereIsOne() {
        assertThat(taken(100_000, START)).isEqualTo(100_000);

        rate.limit(1);

        assertThat(taken(100, START)).isEqualTo(5);
    }
}
