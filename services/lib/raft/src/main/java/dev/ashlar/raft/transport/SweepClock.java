package dev.ashlar.raft.transport;

/**
 * Clock for measuring the silence of peers. It stops while this process itself is paused (a long garbage collection, a
 * stopped process, an overloaded machine): messages that arrived meanwhile are not read yet, so their senders must not
 * count as silent.
 */
final class SweepClock {
    private final long intervalNanos;
    private long lastNanos;

    /** @param intervalNanos interval of the calls; the clock never advances more than this between two calls */
    SweepClock(long intervalNanos, long nowNanos) {
        this.intervalNanos = intervalNanos;
        this.lastNanos = nowNanos;
    }

    /** Time since the last call, between 0 and the interval. */
    long elapsedNanos(long nowNanos) {
        long elapsed = Math.clamp(nowNanos - lastNanos, 0, intervalNanos);
        lastNanos = nowNanos;
        return elapsed;
    }
}
