package dev.ashlar.store.watch;

/** Timer for the heartbeats of watches. Not thread-safe. */
final class Heartbeats {
    static final long INTERVAL_NANOS = 10_000_000_000L;

    private long nextNanos = System.nanoTime() + INTERVAL_NANOS;

    boolean due(long nowNanos) {
        if (nextNanos - nowNanos > 0) {
            return false;
        }
        nextNanos = nowNanos + INTERVAL_NANOS;
        return true;
    }
}
