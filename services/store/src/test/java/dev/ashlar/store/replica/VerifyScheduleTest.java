package dev.ashlar.store.replica;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class VerifyScheduleTest {
    private final VerifySchedule schedule = new VerifySchedule(100);

    @BeforeEach
    void beginTheFirstVerification() {
        assertThat(schedule.takeDue(0, 0)).isFalse();
        assertThat(schedule.takeDue(0, 100)).isTrue();
        schedule.began(0, 100);
    }

    @Test
    void aSmallShardIsVerifiedOncePerPeriod() {
        schedule.ended(0, 110);

        assertThat(schedule.takeDue(0, 199)).isFalse();
        assertThat(schedule.takeDue(0, 200)).isTrue();
        assertThat(schedule.takeDue(0, 201)).isFalse();
    }

    @Test
    void aLargeShardRestsAsLongAsItsVerificationTook() {
        assertThat(schedule.takeDue(0, 240)).isFalse();
        schedule.ended(0, 250);

        assertThat(schedule.takeDue(0, 399)).isFalse();
        assertThat(schedule.takeDue(0, 400)).isTrue();
    }

    @Test
    void aNewLeaderWaitsForAWholePeriod() {
        schedule.ended(0, 110);
        schedule.forget(0);

        assertThat(schedule.takeDue(0, 500)).isFalse();
        assertThat(schedule.takeDue(0, 600)).isTrue();
    }
}
