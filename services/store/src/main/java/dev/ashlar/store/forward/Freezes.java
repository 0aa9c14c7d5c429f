package dev.ashlar.store.forward;

import java.util.concurrent.TimeUnit;

/**
 * Detects that an event loop has stood still, as in a stopped process. A request that the loop reads just afterwards may
 * have waited in its socket since the freeze began, and counts as that old. Belongs to one event loop.
 */
final class Freezes {
    /** A longer gap between two calls of {@link #runs} is a freeze. */
    private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Time in which the loop reads what has arrived during a freeze. */
    private static final long BACKLOG_NANOS = TimeUnit.SECONDS.toNanos(2);

    private long ranNanos;
    private long frozeNanos;
    private long wokeNanos;

    Freezes(long nowNanos) {
        ranNanos = nowNanos;
        frozeNanos = nowNanos;
        wokeNanos = nowNanos - BACKLOG_NANOS;
    }

    /** Must be called several times a second. */
    void runs(long nowNanos) {
        if (nowNanos - ranNanos > GAP_NANOS) {
            frozeNanos = ranNanos;
            wokeNanos = nowNanos;
        }
        ranNanos = nowNanos;
    }

    /** The earliest time at which a request that is read now may have reached this store. */
    long arrivalNanos(long nowNanos) {
        runs(nowNanos);
        return nowNanos - wokeNanos < BACKLOG_NANOS ? frozeNanos : nowNanos;
    }
}
