package dev.ashlar.raft.engine;

import java.util.List;

import io.microraft.RaftEndpoint;
import io.microraft.RaftRole;
import io.microraft.impl.state.RaftState;
import io.microraft.model.message.RaftMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.raft.transport.PeerPromise;
import dev.ashlar.raft.wire.Endpoint;

/**
 * A follower's early election when its leader is unreachable. A crashed process refuses the next dial. A lost machine
 * refuses nothing, so the follower probes it when a heartbeat is late.
 *
 * <p>A failed dial or probe proves nothing, since firewalls and proxies stop connections to live processes too. Safety
 * rests on time alone (S2): the leader has stated that its {@link Lease} relies only on the short {@link VotePromise},
 * and that promise has run out since the leader's last request. The follower then acts as after a whole election
 * timeout.
 *
 * <p>Engine thread only, except for {@link #isLeaderSilent}.
 */
final class FastFailover {
    private static final Logger LOG = LoggerFactory.getLogger(FastFailover.class);

    private final Engine engine;
    private final RaftReplica group;
    private final GroupPort port;
    private final Timing timing;
    private final long promiseNanos;

    private volatile long heardNanos;
    private boolean leaderHasShortLease;
    private long skippedNanos;
    private int loggedTerm;
    private boolean isProbeScheduled;

    FastFailover(Engine engine, RaftReplica group, GroupPort port, Timing timing, VotePromise promise) {
        this.engine = engine;
        this.group = group;
        this.port = port;
        this.timing = timing;
        this.promiseNanos = VotePromise.shortNanos(promise.nanos());
        this.heardNanos = engine.clockNanos();
    }

    /** Records a leader's request, whose response may support a lease. */
    void heard(RaftMessage request, PeerPromise ofLeader) {
        if (request.getTerm() >= group.node().state().term()) {
            heardNanos = engine.now();
            leaderHasShortLease = ofLeader.shortLease();
            scheduleProbe();
        }
    }

    /** Probes the leader's machine once, unless another request arrives in time. */
    private void scheduleProbe() {
        if (isProbeScheduled || !leaderHasShortLease) {
            return;
        }
        isProbeScheduled = true;
        long heard = heardNanos;
        engine.schedule(Math.max(0, heard + timing.probeAfterNanos() - engine.now()), () -> {
            isProbeScheduled = false;
            if (heardNanos != heard) {
                scheduleProbe();
            } else if (!group.isStopped() && group.elections().followsLeader()) {
                port.probeMachineOf(group.node().state().leader());
            }
        });
    }

    /** Whether a heartbeat is overdue by half a period. */
    boolean isLeaderSilent() {
        return engine.clockNanos() - heardNanos > timing.heartbeatNanos() * 3 / 2;
    }

    /** Time by which MicroRaft's clock is ahead. MicroRaft has no other way to end its wait for a leader. */
    long skippedNanos() {
        return skippedNanos;
    }

    /** Called after each failed dial to a peer, and each failed probe. */
    void unreachable(String nodeId) {
        RaftEndpoint leader = group.node().state().leader();
        if (!leaderHasShortLease
                || leader == null
                || !Endpoint.memberOf(leader).nodeId().equals(nodeId)) {
            return;
        }
        long heard = heardNanos;
        engine.schedule(Math.max(0, heard + promiseNanos - engine.now()), () -> {
            if (heardNanos == heard
                    && !group.isStopped()
                    && leader.equals(group.node().state().leader())) {
                abandon(leader);
            }
        });
    }

    private void abandon(RaftEndpoint leader) {
        RaftState raft = group.node().state();
        int term = raft.term();
        if (loggedTerm != term) {
            loggedTerm = term;
            LOG.info(
                    "group {}: the leader {} cannot be reached; not waiting for the election timeout",
                    group.id(),
                    leader);
        }
        engine.touch(group);
        skippedNanos += timing.electionTimeoutNanos();
        group.node().leader(null);
        // The first voter gives the others time to abandon the leader too. The rest follow one by one, without a split
        // vote.
        engine.schedule(promiseNanos / 10 + rank(raft, leader) * promiseNanos / 5, () -> {
            if (!group.isStopped()
                    && raft.term() == term
                    && raft.role() == RaftRole.FOLLOWER
                    && raft.preCandidateState() == null) {
                engine.touch(group);
                group.node().runPreVote();
            }
        });
    }

    /** Position among the remaining voters. It differs between groups, so that their new leaders spread. */
    private int rank(RaftState raft, RaftEndpoint leader) {
        List<Long> others = raft.remoteVotingMembers().stream()
                .filter(voter -> !voter.equals(leader))
                .map(voter -> Endpoint.memberOf(voter).replicaId())
                .toList();
        long older =
                others.stream().filter(id -> id < group.local().replicaId()).count();
        return Math.floorMod(older + group.id(), others.size() + 1);
    }
}
