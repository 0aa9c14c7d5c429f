package dev.ashlar.store.replica;

import java.util.HashMap;
import java.util.Map;

/**
 * Times at which a leader has its shard verified: once per period, but after a rest as long as its last verification. So
 * the stores of a large shard do not read all the time. Thread-safe.
 */
final class VerifySchedule {
    private final long periodNanos;
    private final Map<Integer, Long> dueNanos = new HashMap<>();
    private final Map<Integer, Long> beganNanos = new HashMap<>();

    VerifySchedule(long periodNanos) {
        this.periodNanos = periodNanos;
    }

    /** Returns whether a verification is due, each only once. The first period begins with the first call. */
    synchronized boolean takeDue(int shard, long nowNanos) {
        long due = dueNanos.computeIfAbsent(shard, first -> nowNanos + periodNanos);
        if (due - nowNanos > 0 || beganNanos.containsKey(shard)) {
            return false;
        }
        dueNanos.put(shard, nowNanos + periodNanos);
        return true;
    }

    /** Must be called while this store does not lead the shard. */
    synchronized void forget(int shard) {
        dueNanos.remove(shard);
    }

    synchronized void began(int shard, long nowNanos) {
        beganNanos.put(shard, nowNanos);
    }

    synchronized void ended(int shard, long nowNanos) {
        long restedNanos = nowNanos + (nowNanos - beganNanos.remove(shard));
        dueNanos.computeIfPresent(shard, (same, due) -> restedNanos - due > 0 ? restedNanos : due);
    }
}
