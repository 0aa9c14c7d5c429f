package dev.ashlar.raft.engine;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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
 * refuses nothing, so the follower probes the machine when a heartbeat is late.
 *
 * <p>The follower then acts as after a whole election timeout. A failed dial or probe proves nothing, since firewalls
 * and proxies stop connections to live processes too. The early election is safe all the same, because reads depend on
 * no clock ({@link Confirmations}). The election deposes no leader that a majority can reach, because each voter
 * refuses candidates until its own dial or probe has failed.
 *
 * <p>During an upgrade, a leader that still runs 0.7.0 serves reads under a lease. Its followers therefore first wait
 * for the short part of their vote promise ({@link VotePromise#shortNanos}, S2).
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
    private boolean leaderAllows;

    /** For how long after its last request the leader may serve reads under a lease; 0 unless it runs 0.7.0. */
    private long leaseNanos;

    /**
     * For each candidate that has requested a pre-vote since the leader's last request: a task that handles the
     * candidate's request again.
     */
    private final Map<RaftEndpoint, Runnable> earlyPreVotes = new LinkedHashMap<>();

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

    /** Records a leader's request. */
    void heard(RaftMessage request, PeerPromise ofLeader) {
        if (request.getTerm() >= group.node().state().term()) {
            heardNanos = engine.now();
            leaderAllows = ofLeader.shortLease();
            leaseNanos = ofLeader.holdsLease() ? promiseNanos : 0;
            earlyPreVotes.clear();
            scheduleProbe();
        }
    }

    /**
     * Keeps a pre-vote request that this follower refuses because it still has a leader, to handle the request again
     * after giving up that leader. Voters notice a crash at slightly different times, and the candidate would repeat
     * its request only after a heartbeat period.
     */
    void preVoteRequested(RaftEndpoint candidate, Runnable handleAgain) {
        if (group.elections().followsLeader()) {
            earlyPreVotes.put(candidate, handleAgain);
        }
    }

    /** Probes the leader's machine once, unless the leader's next request arrives in time. */
    private void scheduleProbe() {
        if (isProbeScheduled || !leaderAllows) {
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

    /**
     * Total time by which fast failovers have advanced MicroRaft's clock. Advancing the clock is the only way to end
     * MicroRaft's wait for a leader.
     */
    long skippedNanos() {
        return skippedNanos;
    }

    /** Called after each failed dial to a peer, and each failed probe. */
    void unreachable(String nodeId) {
        RaftEndpoint leader = group.node().state().leader();
        if (!leaderAllows
                || leader == null
                || !Endpoint.memberOf(leader).nodeId().equals(nodeId)) {
            return;
        }
        long heard = heardNanos;
        engine.schedule(Math.max(0, heard + leaseNanos - engine.now()), () -> {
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
        List<Runnable> refused = List.copyOf(earlyPreVotes.values());
        earlyPreVotes.clear();
        refused.forEach(Runnable::run);
        // The voters campaign one after the other, which avoids a split vote. If the leader held a lease, all of them
        // wait a little longer, so that the vote promises of the others have expired.
        engine.schedule(leaseNanos / 10 + rank(raft, leader) * promiseNanos / 5, () -> {
            if (!group.isStopped()
                    && raft.term() == term
                    && raft.role() == RaftRole.FOLLOWER
                    && raft.preCandidateState() == null) {
                engine.touch(group);
                group.node().runPreVote();
            }
        });
    }

    /**
     * This replica's position in the order in which the remaining voters campaign. The order differs between groups, so
     * that their new leaders spread over the nodes.
     */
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
