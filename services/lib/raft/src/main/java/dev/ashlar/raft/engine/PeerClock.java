package dev.ashlar.raft.engine;

/**
 * The times of a follower's clock that its leader has received. Requests echo one of them, which tells the follower that
 * no other leader had acknowledged a write by then ({@link Freshness}). Engine thread only.
 */
final class PeerClock {
    private long newest;
    private long newestReceivedNanos;

    /** An older time, or 0. When responses take longer than the lease, the newest is never confirmed. */
    private long older;

    private long olderReceivedNanos;

    void received(long peerNanos, long nowNanos) {
        newest = peerNanos;
        newestReceivedNanos = nowNanos;
        if (older == 0) {
            older = peerNanos;
            olderReceivedNanos = nowNanos;
        }
    }

    /** Returns a time at whose receipt this replica was certainly the only leader, or 0. */
    long echo(Leadership leadership) {
        if (!leadership.isConfirmed(olderReceivedNanos)) {
            return 0;
        }
        long confirmed = leadership.isConfirmed(newestReceivedNanos) ? newest : older;
        older = newest;
        olderReceivedNanos = newestReceivedNanos;
        return confirmed;
    }
}
