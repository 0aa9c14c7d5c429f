package dev.ashlar.raft.engine;

/**
 * The times of a follower's clock that its leader has received. The leader's requests echo one of these times, which
 * tells the follower that no other leader had acknowledged a write by then ({@link Freshness}). Engine thread only.
 */
final class PeerClock {
    private long newest;
    private long newestReceivedNanos;

    /**
     * An earlier time of the follower, or 0. With more than four voters, or for a learner, the newest time is not
     * confirmed yet when the leader sends its next request, since that takes a later response of another voter.
     */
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
     * Returns a time of the follower's clock at which no newer leader existed, or 0.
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
