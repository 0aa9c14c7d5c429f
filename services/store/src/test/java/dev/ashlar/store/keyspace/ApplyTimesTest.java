package dev.ashlar.store.keyspace;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ApplyTimesTest {
    private final AtomicLong now = new AtomicLong(-TimeUnit.SECONDS.toNanos(20));
    private final List<String> log = new ArrayList<>();
    private final ApplyTimes times = new ApplyTimes(number -> Optional.of("team-" + number), now::get, log::add);

    @Test
    void recentTimeCoversTheLastMinuteOfOneKeyspace() {
        times.record(1, "put", 1);
        now.addAndGet(TimeUnit.SECONDS.toNanos(30));
        times.record(1, "put", 20);
        times.record(2, "put", 4_000);
        now.addAndGet(TimeUnit.SECONDS.toNanos(30));
        assertThat(times.recentNanos(1)).isEqualTo(20);

        times.record(1, "put", 300);

        assertThat(times.recentNanos(1)).isEqualTo(320);
        assertThat(times.totalNanos(1)).isEqualTo(321);
        assertThat(log).isEmpty();
    }

    @Test
    void slowEntriesAreAllCountedAndLoggedAtALimitedRateForEachKeyspace() {
        times.record(1, "txn", ApplyTimes.SLOW_NANOS);
        times.record(1, "put", ApplyTimes.SLOW_NANOS);
        times.record(2, "delete_range", 2 * ApplyTimes.SLOW_NANOS);
        now.addAndGet(TimeUnit.SECONDS.toNanos(10));
        times.record(1, "cleaning", ApplyTimes.SLOW_NANOS);

        assertThat(times.slowEntries(1)).isEqualTo(3);
        assertThat(log)
                .satisfiesExactly(
                        line -> assertThat(line).contains("keyspace=team-1 kind=txn took 100 ms"),
                        line -> assertThat(line).contains("keyspace=team-2 kind=delete_range took 200 ms"),
                        line -> assertThat(line).contains("keyspace=team-1 kind=cleaning"));
    }

    @Test
    void onlyABusierKeyspaceCountsAsTheCauseOfADelay() {
        times.record(1, "put", 1_000);
        assertThat(times.isDelayedByOthers(2)).isFalse();

        times.record(1, "txn", TimeUnit.SECONDS.toNanos(5));
        times.record(2, "put", TimeUnit.SECONDS.toNanos(2));

        assertThat(times.isDelayedByOthers(2)).isTrue();
        assertThat(times.isDelayedByOthers(1)).isFalse();
    }
}
