package dev.ashlar.store.etcd.local;

import java.util.concurrent.TimeUnit;

/**
 * For how long this store has asked a leader in vain. Time in which the process did not run is left out: a store that was paused
 * asks again before it tells clients that there is no leader. Thread-safe.
 */
public final class LeaderSilence {
    /** As in etcd, which waits for three election timeouts. */
    static final long LIMIT_MS = 3_000;

    /** Longest time between two requests that is not a pause. */
    private static final long STEP_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private long askedNanos;
    private boolean isAsking;
    private volatile long silentNanos;

    public synchronized void asked(long nowNanos) {
        if (isAsking) {
            silentNanos = silentNanos + Math.min(nowNanos - askedNanos, STEP_MAX_NANOS);
        }
        isAsking = true;
        askedNanos = nowNanos;
    }

    public synchronized void heard() {
        isAsking = false;
        silentNanos = 0;
    }

    boolean isTooLong() {
        return silentNanos >= TimeUnit.MILLISECONDS.toNanos(LIMIT_MS);
    }
}
