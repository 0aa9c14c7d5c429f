package dev.ashlar.store.etcd.local;

import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.vertx.core.Future;

import dev.ashlar.mvcc.EtcdError;

/**
 * Limit for the leases of each keyspace, which the leader checks before a grant enters the log. No row has their number, so the
 * leader counts them now and then, and adds its grants in between. Grants in flight may exceed the limit. Thread-safe.
 */
final class LeaseLimit {
    /** Age at which a count is renewed in the background: another store may have led meanwhile. */
    private static final long STALE_NANOS = 30_000_000_000L;
    /** The same from half the limit on, so that a keyspace whose leases come and go never looks full. */
    private static final long FULL_STALE_NANOS = 1_000_000_000;

    private final int max;
    private final LongSupplier nanoTime;
    private final Map<Integer, Count> counts = new HashMap<>();

    private static final class Count {
        /** Leases at the last count, and grants since it began. */
        long leases;

        long grantsWhileCounting;
        long sinceNanos;
        boolean isCounting;
    }

    LeaseLimit(int max, LongSupplier nanoTime) {
        this.max = max;
        this.nanoTime = nanoTime;
    }

    /**
     * Admits one grant, or throws {@link EtcdError#TOO_MANY_LEASES}. It never waits for a count.
     *
     * @param counter counts the leases of the keyspace on another thread
     */
    synchronized void admit(int keyspace, Supplier<Future<Integer>> counter) {
        boolean isNew = !counts.containsKey(keyspace);
        Count count = counts.computeIfAbsent(keyspace, first -> new Count());
        long age = nanoTime.getAsLong() - count.sinceNanos;
        if (!count.isCounting && (isNew || age >= (count.leases >= max / 2 ? FULL_STALE_NANOS : STALE_NANOS))) {
            count.isCounting = true;
            count.grantsWhileCounting = 0;
            counter.get().onComplete(counted -> counted(count, counted.succeeded() ? counted.result() : -1));
        }
        if (count.leases >= max) {
            throw EtcdError.TOO_MANY_LEASES.exception();
        }
        count.leases++;
        count.grantsWhileCounting++;
    }

    /** Drops the counts of deleted keyspaces. */
    synchronized void forget(IntPredicate isDeleted) {
        counts.keySet().removeIf(isDeleted::test);
    }

    /** @param leases negative when the count has failed */
    private synchronized void counted(Count count, int leases) {
        if (leases >= 0) {
            count.leases = leases + count.grantsWhileCounting;
        }
        count.isCounting = false;
        count.sinceNanos = nanoTime.getAsLong();
    }
}
