package dev.ashlar.common.admission;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Rate limit for requests. After a pause, the requests of {@value #BURST_S} seconds may come in one burst. Thread-safe.
 *
 * <p>Each request uses up a part of a second. A request is refused while the time that was used up is too far ahead of
 * the clock.
 */
final class Rate {
    static final int BURST_S = 5;
    private static final long SECOND_NANOS = 1_000_000_000;

    private final AtomicLong usedUpNanos;
    /** Part of a second that a request uses up; 0 without a limit. */
    private volatile long partNanos;

    Rate(long nowNanos) {
        this.usedUpNanos = new AtomicLong(nowNanos);
    }

    /** @param perSecond 0 for no limit */
    void limit(int perSecond) {
        partNanos = perSecond == 0 ? 0 : SECOND_NANOS / perSecond;
    }

    /** Counts requests, even beyond the limit. */
    void charge(int requests, long nowNanos) {
        long nanos = requests * partNanos;
        usedUpNanos.updateAndGet(before -> (before - nowNanos > 0 ? before : nowNanos) + nanos);
    }

    /** Counts a request, or returns false when it is beyond the limit. */
    boolean take(long nowNanos) {
        long part = partNanos;
        if (part == 0) {
            return true;
        }
        while (true) {
            long before = usedUpNanos.get();
            long after = (before - nowNanos > 0 ? before : nowNanos) + part;
            if (after - nowNanos > BURST_S * SECOND_NANOS) {
                return false;
            }
            if (usedUpNanos.compareAndSet(before, after)) {
                return true;
            }
        }
    }
}
