package dev.ashlar.raft.transport;

/**
 * The terms of leases that a process states in each handshake.
 *
 * @param voteNanos for how long its voters withhold their votes after a leader's request
 * @param shortLease whether its leaders rely only on the short vote promise, which permits a fast failover
 */
public record PeerPromise(long voteNanos, boolean shortLease) {}
