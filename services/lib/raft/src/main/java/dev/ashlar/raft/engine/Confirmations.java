package dev.ashlar.raft.engine;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

import io.microraft.RaftEndpoint;
import io.microraft.impl.state.RaftState;

import dev.ashlar.raft.wire.LeaseRenewal;

/**
 * Confirms with a quorum that a leader has not been replaced, for linearizable reads (read index) and staleness bounds.
 * The evidence is the requests of the leader's term to which the voters have responded.
 *
 * <ol>
 *   <li>A read is confirmed when a commit quorum, the leader included, has been in the leader's term after the read
 *       began (S2). Every later election majority contains one of those voters, so no newer leader existed at that
 *       time.
 *   <li>Each confirmation request has a stamp, a number that is higher than in all earlier requests, and the response
 *       echoes the stamp. A read needs a stamp that was issued after the read arrived. Only that order counts, so reads
 *       stay correct if the clock stands still.
 *   <li>At most one request is in flight to each voter, and it waits for no sync. Later reads share the next request.
 *   <li>Nothing is confirmed before the first entry of the term is applied, nor on a {@link Witness}.
 *   <li>Staleness bounds use the send times of all requests that got a response, so they need a running clock.
 * </ol>
 *
 * <p>{@link #servingTerm} and {@link #ageMs} are called from any thread, everything else on the engine thread.
 */
final class Confirmations {
    private static final long NEVER = Long.MIN_VALUE;
    private static final long ALWAYS = Long.MAX_VALUE;

    private final Engine engine;
    private final RaftReplica group;
    private final GroupPort port;

    /** The responses of each peer in {@link #term}. */
    private final Map<RaftEndpoint, Peer> peers = new HashMap<>();

    private int term;
    private long stamp = NEVER;

    private volatile int servingTerm;
    private volatile long confirmedNanos = NEVER;

    private static final class Peer {
        final PeerClock clock = new PeerClock();

        /** The stamp of the request in flight. */
        long requested = NEVER;

        long requestedNanos;
        long confirmedStamp = NEVER;
        long confirmedNanos = NEVER;
    }

    Confirmations(Engine engine, RaftReplica group, GroupPort port) {
        this.engine = engine;
        this.group = group;
        this.port = port;
    }

    /** See {@link dev.ashlar.raft.ReplicatedGroup#servingTerm}. */
    int servingTerm() {
        return servingTerm;
    }

    /** For how long the group may have had another leader, in milliseconds; {@link Long#MAX_VALUE} when unknown. */
    long ageMs(long nowNanos) {
        long confirmed = confirmedNanos;
        if (confirmed == NEVER) {
            return Long.MAX_VALUE;
        }
        return confirmed == ALWAYS ? 0 : Math.max(0, (nowNanos - confirmed) / 1_000_000);
    }

    /** The newest stamp. A read that arrives now needs a higher one. */
    long stamp() {
        return stamp;
    }

    /**
     * The highest stamp that a quorum has confirmed.
     *
     * @param asker a follower that has requested the read index in this term. Its request counts as its confirmation,
     *     but only for its own reads, which began before that request
     */
    long confirmedStamp(Optional<RaftEndpoint> asker) {
        return reachedByQuorum(asker, peer -> peer.confirmedStamp);
    }

    private long reachedByQuorum(Optional<RaftEndpoint> asker, ToLongFunction<Peer> evidence) {
        if (!serves()) {
            return NEVER;
        }
        RaftState raft = group.node().state();
        var voters = raft.remoteVotingMembers();
        long[] reached = new long[voters.size() + 1];
        int count = 0;
        reached[count++] = raft.isVotingMember(raft.localEndpoint()) ? ALWAYS : NEVER;
        for (RaftEndpoint voter : voters) {
            reached[count++] =
                    asker.isPresent() && asker.get().equals(voter) ? ALWAYS : evidence.applyAsLong(peer(voter));
        }
        Arrays.sort(reached);
        return reached[reached.length - raft.logReplicationQuorumSize()];
    }

    private boolean serves() {
        return group.applies() && group.leads() && group.leadership().isCaughtUp();
    }

    private Peer peer(RaftEndpoint member) {
        if (term != group.node().state().term()) {
            term = group.node().state().term();
            peers.clear();
        }
        return peers.computeIfAbsent(member, _ -> new Peer());
    }

    /**
     * Sends a confirmation request to each voter that has confirmed no stamp above {@code after}, and has no request in
     * flight.
     */
    void request(long after) {
        if (!serves()) {
            return;
        }
        long next = Math.max(engine.now(), stamp + 1);
        for (RaftEndpoint voter : group.node().state().remoteVotingMembers()) {
            Peer peer = peer(voter);
            if (peer.requested == NEVER && peer.confirmedStamp <= after) {
                stamp = next;
                peer.requested = next;
                peer.requestedNanos = engine.now();
                port.send(voter, message(false), next);
            }
        }
    }

    /**
     * Repeats the requests in flight, which may be lost. They keep their stamps, so that slow responses still count.
     */
    void repeat() {
        if (serves()) {
            RaftState raft = group.node().state();
            peers.keySet().retainAll(raft.remoteMembers());
            for (RaftEndpoint voter : raft.remoteVotingMembers()) {
                if (peer(voter).requested != NEVER) {
                    port.send(voter, message(false), peer(voter).requested);
                }
            }
        }
    }

    /** Records the response to a confirmation request of this term. */
    void confirmed(RaftEndpoint from, long echo) {
        Peer peer = peer(from);
        if (peer.requested != NEVER && echo == peer.requested) {
            peer.confirmedStamp = peer.requested;
            peer.confirmedNanos = Math.max(peer.confirmedNanos, peer.requestedNanos);
            peer.requested = NEVER;
        }
    }

    /**
     * Records the response to an append request of this term.
     *
     * @param echoNanos send time of the request, 0 when the response does not say
     * @param peerNanos send time of the response, on the peer's clock
     */
    void acknowledged(RaftEndpoint from, long echoNanos, long peerNanos) {
        Peer peer = peer(from);
        if (echoNanos != 0) {
            peer.confirmedNanos = Math.max(peer.confirmedNanos, echoNanos);
        }
        peer.clock.received(peerNanos, engine.now());
    }

    /**
     * The time to echo to a follower, for its {@link Freshness}: a time of the follower's clock at which no newer
     * leader existed; 0 for none.
     */
    long echoFor(RaftEndpoint follower) {
        long confirmed = reachedByQuorum(Optional.of(follower), peer -> peer.confirmedNanos);
        return confirmed == NEVER ? 0 : peer(follower).clock.echo(confirmed);
    }

    /** Publishes the values of {@link #servingTerm()} and {@link #ageMs} to other threads. */
    void endTurn() {
        confirmedNanos = reachedByQuorum(Optional.empty(), peer -> peer.confirmedNanos);
        servingTerm = serves() ? group.node().state().term() : 0;
    }

    /** Called when this replica must stop acting as the leader before the end of the turn. */
    void end() {
        servingTerm = 0;
        confirmedNanos = NEVER;
    }

    /**
     * On a follower: responds to a confirmation request, but only to that of its present leader. The response renews
     * the follower's {@link VotePromise}.
     */
    void requested(LeaseRenewal request, long requestStamp) {
        // Responses wait until the term is durable, and would fill the memory while the disk hangs.
        boolean isTermDurable = group.log().termSync() <= engine.outbox().durableSync();
        if (isTermDurable && request.sender().equals(group.node().state().leader())) {
            group.node().leaderHeartbeatReceived();
            group.elections().leaderHeard(engine.now());
            port.handle(request.sender(), requestStamp, () -> port.send(request.sender(), message(true)));
        }
    }

    private LeaseRenewal message(boolean isResponse) {
        RaftState raft = group.node().state();
        return new LeaseRenewal(group.id(), raft.localEndpoint(), raft.term(), isResponse);
    }
}
