package dev.ashlar.raft.transport;

/**
 * The terms of leases that a process states in each handshake.
 *
 * @param voteNanos for how long its voters withhold their votes after a leader's request; 0 if it does not say
 * @param shortLease whether its leaders rely only on the short vote promise, which permits a fast failover
 */
public record PeerPromise(long voteNanos, boolean shortLease) {
    /** Stands for a peer whose version states nothing. */
    public static final PeerPromise NONE = new PeerPromise(0, false);
}
