package dev.ashlar.raft.transport;

/**
 * What a process states in each handshake about its elections.
 *
 * @param voteNanos for how long its voters withhold their votes after a leader's request
 * @param shortLease whether followers may replace its leaders early. A lease then relies only on the short vote promise
 * @param holdsLease whether its leaders serve reads under a lease. The minor version of the handshake says that
 */
public record PeerPromise(long voteNanos, boolean shortLease, boolean holdsLease) {
    /** The statement of a process of 0.7.0. */
    public PeerPromise(long voteNanos, boolean shortLease) {
        this(voteNanos, shortLease, true);
    }
}
