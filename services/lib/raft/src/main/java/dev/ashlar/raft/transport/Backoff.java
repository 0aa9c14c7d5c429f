package dev.ashlar.raft.transport;

/**
 * Exponential backoff between dials. The delay doubles from {@code minMs} to {@code maxMs}, with up to half of it
 * subtracted at random.
 */
final class Backoff {
    private final long minMs;
    private final long maxMs;
    private long ceilingMs;

    Backoff(long minMs, long maxMs) {
        this.minMs = minMs;
        this.maxMs = maxMs;
        this.ceilingMs = minMs;
    }

    /** @param random in {@code [0, 1)}; spreads the dials of many processes to a peer that has just restarted */
    long nextMs(double random) {
        long wait = Math.max(1, Math.round(ceilingMs * (0.5 + random / 2)));
        ceilingMs = Math.min(maxMs, ceilingMs * 2);
        return wait;
    }

    void reset() {
        ceilingMs = minMs;
    }
}
