package dev.ashlar.coordinator.rollout;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class SoakClockTest {
    @Test
    void anOutageNeitherCountsNorRestartsTheSoak() {
        SoakClock clock = new SoakClock(1_000);
        assertThat(clock.sample(6_500)).isEqualTo(5);

        clock.pause();

        assertThat(clock.sample(90_000)).isEqualTo(5);
        assertThat(clock.sample(90_700)).isEqualTo(6);
    }
}
