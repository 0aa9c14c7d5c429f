package dev.ashlar.raft.engine;

import io.microraft.RaftEndpoint;
import io.microraft.impl.state.RaftState;

import dev.ashlar.raft.wire.LeaseRenewal;

/**
 * Renews a short {@link Lease} for reads. Such a lease ends between two heartbeats, and the responses to entries may
 * wait for slow disks. A leader without reads renews nothing. Engine thread only.
 */
final class LeaseRenewals {
    private final Engine engine;
    private final RaftReplica group;
    private final GroupPort port;
    private final VotePromise promise;
    private long nextNanos = Long.MIN_VALUE;

    LeaseRenewals(Engine engine, RaftReplica group, GroupPort port, VotePromise promise) {
        this.engine = engine;
        this.group = group;
        this.port = port;
        this.promise = promise;
    }

    /** On the leader: sends a request to each voter, at most four times within one lease. */
    void request() {
        if (!promise.shortLease() || !group.applies() || !group.leads() || engine.now() < nextNanos) {
            return;
        }
        nextNanos = engine.now() + VotePromise.shortNanos(promise.nanos()) / 5;
        for (RaftEndpoint voter : group.node().state().remoteVotingMembers()) {
            if (port.isReachable(voter)) {
                port.send(voter, message(false));
            }
        }
    }

    /** On a follower: renews the promise to its present leader, and to no other replica. */
    void requested(LeaseRenewal request, long sentNanos) {
        RaftState raft = group.node().state();
        // Responses wait until the term is durable, and would fill the memory while the disk hangs.
        boolean isTermDurable = group.log().termSync() <= engine.outbox().durableSync();
        if (isTermDurable && request.sender().equals(raft.leader())) {
            group.node().leaderHeartbeatReceived();
            group.elections().leaderHeard(engine.now());
            port.handle(request.sender(), sentNanos, () -> port.send(request.sender(), message(true)));
        }
    }

    private LeaseRenewal message(boolean isResponse) {
        RaftState raft = group.node().state();
        return new LeaseRenewal(group.id(), raft.localEndpoint(), raft.term(), isResponse);
    }
}
