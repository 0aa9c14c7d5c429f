package dev.ashlar.store.etcd.admin;

import java.util.OptionalLong;

import org.junit.jupiter.api.Test;

import dev.ashlar.store.config.HistoryRetention;

import static org.assertj.core.api.Assertions.assertThat;

class CompactionScheduleTest {
    private final CompactionSchedule schedule = new CompactionSchedule();

    private OptionalLong due(String retention, long revision, long second) {
        return schedule.due(HistoryRetention.of(retention).orElseThrow(), revision, second * 1_000);
    }

    @Test
    void historyCoversTheAgeAndAtMostATenthMore() {
        long compacted = 0;
        for (long second = 0; second < 20_000; second += 5) {
            // One revision a second.
            compacted = due("1h", second, second).orElse(compacted);
            schedule.compacted(compacted);

            assertThat(second - compacted).isBetween(Math.min(second, 3_600), 3_960L);
        }
    }

    @Test
    void aCompactionStaysDueUntilItIsConfirmedAndIsNotRepeated() {
        assertThat(due("1m", 50, 0)).isEmpty();
        assertThat(due("1m", 50, 60)).hasValue(50);
        assertThat(due("1m", 50, 65)).hasValue(50);

        schedule.compacted(50);

        assertThat(due("1m", 50, 600)).isEmpty();
    }

    @Test
    void aLongerRetentionWithdrawsADueCompaction() {
        assertThat(due("1m", 50, 0)).isEmpty();
        assertThat(due("1m", 90, 60)).hasValue(50);

        assertThat(due("1h", 90, 65)).isEmpty();
        assertThat(due("0", 90, 9_000)).isEmpty();
    }

    @Test
    void revisionsAreCompactedInStepsOfATenth() {
        assertThat(due("100rev", 100, 0)).isEmpty();
        assertThat(due("100rev", 150, 0)).hasValue(50);
        schedule.compacted(50);

        assertThat(due("100rev", 160, 0)).isEmpty();
        assertThat(due("100rev", 161, 0)).hasValue(61);
    }
}
