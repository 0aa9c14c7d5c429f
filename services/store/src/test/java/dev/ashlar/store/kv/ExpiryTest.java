package dev.ashlar.store.kv;

import java.io.IOException;
import java.lang.management.ManagementFactory;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.row.ExpiryFront;

import static dev.ashlar.store.kv.KvFixture.delete;
import static dev.ashlar.store.kv.KvFixture.put;
import static org.assertj.core.api.Assertions.assertThat;

@Tag("slow")
class ExpiryTest {
    private static final long TTL_MS = 1000;

    private KvFixture kv;

    @BeforeEach
    void open() throws IOException {
        kv = new KvFixture();
    }

    @AfterEach
    void close() throws IOException {
        kv.close();
    }

    @Test
    void anExpiredKeyStaysUntilItsExpiryIsApplied() throws IOException {
        kv.one(put("a", "1", Precondition.NONE, TTL_MS));
        kv.nowMs += 2 * TTL_MS;
        assertThat(kv.value("a")).isEqualTo("1");
        assertThat(kv.one(new KvCommand.Expire("a", 1))).isEqualTo(new KvResult.Deleted(2));
        assertThat(kv.value("a")).isEqualTo("absent");
        assertThat(kv.shard.reader().nextExpiryMs()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void dueKeysAreListedEarliestFirst() throws IOException {
        kv.apply(
                put("late", "", Precondition.NONE, 3 * TTL_MS),
                put("b", "", Precondition.NONE, 2 * TTL_MS),
                put("a", "", Precondition.NONE, 2 * TTL_MS),
                put("first", "", Precondition.NONE, TTL_MS),
                put("never", ""));
        long start = kv.nowMs;
        assertThat(kv.shard.reader().nextExpiryMs()).isEqualTo(start + TTL_MS);
        assertThat(kv.shard.reader().dueExpiries(start + TTL_MS - 1, 10)).isEmpty();
        assertThat(kv.shard.reader().dueExpiries(start + 2 * TTL_MS, 10))
                .containsExactly(
                        new KvCommand.Expire("first", 4), new KvCommand.Expire("a", 3), new KvCommand.Expire("b", 2));
        assertThat(kv.shard.reader().dueExpiries(start + 2 * TTL_MS, 2)).hasSize(2);
    }

    @Test
    void anExpiryForAnOlderRevisionOrBeforeItsTimeDoesNothing() throws IOException {
        kv.one(put("a", "1", Precondition.NONE, TTL_MS));
        assertThat(kv.one(new KvCommand.Expire("a", 1))).isEqualTo(new KvResult.PreconditionFailed(1, true));
        kv.one(put("a", "2", Precondition.NONE, TTL_MS));
        kv.nowMs += 2 * TTL_MS;
        assertThat(kv.one(new KvCommand.Expire("a", 1))).isEqualTo(new KvResult.PreconditionFailed(2, true));
        kv.one(put("a", "3"));
        assertThat(kv.one(new KvCommand.Expire("a", 3))).isEqualTo(new KvResult.PreconditionFailed(3, true));
        assertThat(kv.one(new KvCommand.Expire("gone", 1))).isEqualTo(new KvResult.NotFound());
        assertThat(kv.value("a")).isEqualTo("3");
    }

    @Test
    void writingOrDeletingAKeyTakesItsOldExpiryAway() throws IOException {
        kv.apply(put("a", "", Precondition.NONE, TTL_MS), put("a", ""));
        assertThat(kv.shard.reader().nextExpiryMs()).isEqualTo(Long.MAX_VALUE);
        kv.one(put("a", "", Precondition.NONE, TTL_MS));
        kv.one(put("a", "", Precondition.NONE, 2 * TTL_MS));
        assertThat(kv.shard.reader().nextExpiryMs()).isEqualTo(kv.nowMs + 2 * TTL_MS);
        kv.one(delete("a"));
        assertThat(kv.shard.reader().nextExpiryMs()).isEqualTo(Long.MAX_VALUE);
    }

    /**
     * Each renewal leaves a tombstone in front of the first existing row, and a search from the beginning would pass
     * over all of them.
     */
    @Test
    void aSearchDoesNotPassOverTheRowsOfRenewedTimes() throws IOException {
        kv.one(put("lives", "", Precondition.NONE, 9_000 * TTL_MS));
        long freshNanos = cpuNanos();
        for (int i = 0; i < 300; i++) {
            KvCommand[] renewals = new KvCommand[500];
            for (int k = 0; k < renewals.length; k++) {
                renewals[k] = put("session/" + k, "", Precondition.NONE, 2_000 * TTL_MS + i);
            }
            kv.apply(renewals);
            kv.shard.reader().nextExpiryMs();
        }
        assertThat(cpuNanos()).isLessThan(20 * freshNanos + 5_000_000);
        assertThat(kv.shard.reader().nextExpiryMs()).isEqualTo(kv.nowMs + 2_000 * TTL_MS + 299);
    }

    private long cpuNanos() throws IOException {
        long best = Long.MAX_VALUE;
        for (int i = 0; i < 10; i++) {
            long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            kv.shard.reader().nextExpiryMs();
            best = Math.min(best, ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before);
        }
        return best;
    }

    @Test
    void aKeyThatExpiresBeforeAllOthersIsFoundWhenItComesLater() throws IOException {
        kv.one(put("late", "", Precondition.NONE, 100 * TTL_MS));
        assertThat(kv.shard.reader().nextExpiryMs()).isEqualTo(kv.nowMs + 100 * TTL_MS);
        kv.one(put("soon", "", Precondition.NONE, TTL_MS));
        assertThat(kv.shard.reader().nextExpiryMs()).isEqualTo(kv.nowMs + TTL_MS);
        kv.one(new KvCommand.Lock("lock", "me", 2 * TTL_MS));
        kv.one(delete("soon"));
        assertThat(kv.shard.reader().nextExpiryMs()).isEqualTo(kv.nowMs + 2 * TTL_MS);
        kv.reopen();
        assertThat(kv.shard.reader().dueExpiries(kv.nowMs + 200 * TTL_MS, 10))
                .containsExactly(new KvCommand.Expire("late", 1), new KvCommand.ExpireLock("lock", 3));
    }

    /** A search that runs while rows are written must not skip the rows that it cannot see yet. */
    @Test
    void aRowThatIsWrittenDuringASearchStaysInFrontOfTheNext() {
        ExpiryFront front = new ExpiryFront();
        assertThat(front.begin()).isZero();
        front.found(900);
        front.add(500);
        front.begin();
        front.written();
        front.found(900);
        assertThat(front.begin()).isEqualTo(500);
        front.add(300);
        front.found(500);
        front.written();
        assertThat(front.begin()).isEqualTo(300);
        front.reset();
        front.found(900);
        assertThat(front.begin()).isZero();
    }
}
