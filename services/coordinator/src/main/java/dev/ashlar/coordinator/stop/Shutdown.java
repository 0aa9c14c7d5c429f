package dev.ashlar.coordinator.stop;

import dev.ashlar.coordinator.membership.Observed;

/**
 * Detects the shutdown of the whole cluster, in which no coordinator waits for another.
 *
 * <p>The result outlives the leadership: a leader that lets the other coordinators stop loses its majority, and then has
 * nobody to ask about its own stop. Times are of a monotonic clock, in milliseconds. Thread-safe.
 */
public final class Shutdown {
    private boolean seen;
    private long seenMs;

    /**
     * Whether all stores are gone: each has announced its stop and ended, or none has been heard for
     * {@link StoreStop#GONE_MS}.
     */
    public synchronized boolean storesGone(Observed observed, boolean allStopped, long nowMs) {
        seen = allStopped
                || (nowMs - observed.leadingSinceMs() >= StoreStop.GONE_MS
                        && observed.stores().values().stream()
                                .allMatch(store -> nowMs - store.lastMs() >= StoreStop.GONE_MS));
        seenMs = nowMs;
        return seen;
    }

    /** Must be called when a store registers: the cluster runs again. */
    public synchronized void storeIsBack() {
        seen = false;
    }

    /** Whether the last call of {@link #storesGone} found them gone, less than {@link StoreStop#GONE_MS} ago. */
    public synchronized boolean seenLately(long nowMs) {
        return seen && nowMs - seenMs < StoreStop.GONE_MS;
    }
}
