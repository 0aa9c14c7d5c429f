package dev.ashlar.raft.engine;

/**
 * The times of a follower's clock that its leader has received. Requests echo one of them, which tells the follower that
 * no other leader had acknowledged a write by then ({@link Freshness}). Engine thread only.
 */
final class PeerClock {
    private long newest;
    private long newestReceivedNanos;

    /** An older time, or 0. With more than four voters, or on a learner, the newest is never confirmed yet. */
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

    /**
     * Returns a time at which this replica was certainly the only leader, or 0.
     *
     * @param confirmedNanos send time of the newest request that the rest of a quorum has responded to
     */
    long echo(long confirmedNanos) {
        if (confirmedNanos < olderReceivedNanos) {
            return 0;
        }
        long confirmed = confirmedNanos >= newestReceivedNanos ? newest : older;
        older = newest;
        olderReceivedNanos = newestReceivedNanos;
        return confirmed;
    }
}
