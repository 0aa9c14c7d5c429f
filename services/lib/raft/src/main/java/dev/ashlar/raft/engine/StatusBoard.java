package dev.ashlar.raft.engine;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

import io.microraft.impl.state.RaftState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.wire.Endpoint;

/**
 * The published status of a replica. Changes of role, term, leader or members appear at the end of the turn in which
 * they happen; counters may be up to {@link #PERIOD_NANOS} old.
 *
 * <p>{@link #current} is called from any thread, everything else on the engine thread.
 */
final class StatusBoard {
    private static final Logger LOG = LoggerFactory.getLogger(StatusBoard.class);

    /** Maximum age of the counters. */
    private static final long PERIOD_NANOS = 50_000_000;

    private static final long NEVER = Long.MIN_VALUE;

    private final Runnable leadershipLost;
    private long publishedNanos = NEVER;
    private long leaderCommitIndex;
    /**
     * The members in {@link #status}. Compared by identity: two memberships that were never committed may have the same
     * log index.
     */
    private Object members = List.of();

    private volatile GroupStatus status;

    /** The newest term whose leader this replica has learned. A term has at most one leader. */
    private int ledTerm;

    private final AtomicLong leaderChanges = new AtomicLong();

    /** @param leadershipLost runs before a status shows that this replica is no longer the leader */
    StatusBoard(int group, Member local, long appliedIndex, Runnable leadershipLost) {
        this.leadershipLost = leadershipLost;
        this.status = new GroupStatus(
                group,
                local,
                GroupStatus.Role.FOLLOWER,
                0,
                Optional.empty(),
                0,
                0,
                appliedIndex,
                0,
                0,
                List.of(),
                List.of(),
                Map.of());
    }

    GroupStatus current() {
        return status;
    }

    long leaderChanges() {
        return leaderChanges.get();
    }

    /** Records the commit index of a leader's message. Those entries stay committed, whoever leads. */
    void leaderCommitted(long commitIndex) {
        leaderCommitIndex = Math.max(leaderCommitIndex, commitIndex);
    }

    /**
     * Updates the status after a change that must be visible, or when the counters are old.
     *
     * @param now whether the counters must be updated in any case
     */
    void publish(GroupStatus.Role role, RaftState raft, long appliedIndex, long nowNanos, boolean now) {
        boolean changed = role != status.role()
                || raft.term() != status.term()
                || raft.effectiveGroupMembers() != members
                || !StatusParts.leader(raft).equals(status.leader());
        if (role != GroupStatus.Role.LEADER && status.role() == GroupStatus.Role.LEADER) {
            leadershipLost.run();
        }
        // A replica usually learns a new term first, by a request for its vote, and the leader in a later turn.
        if (raft.leader() != null && raft.term() != ledTerm) {
            ledTerm = raft.term();
            leaderChanges.incrementAndGet();
            LOG.info("group {}: {} leads in term {}", status.groupId(), Endpoint.memberOf(raft.leader()), raft.term());
        }
        if (!changed && !now && nowNanos - publishedNanos < PERIOD_NANOS && publishedNanos != NEVER) {
            return;
        }
        publishedNanos = nowNanos;
        long groupCommitIndex = Math.max(leaderCommitIndex, raft.commitIndex());
        if (changed || now || !StatusParts.isCurrent(status, raft, groupCommitIndex, appliedIndex)) {
            boolean sameMembers = raft.effectiveGroupMembers() == members;
            status = StatusParts.next(status, sameMembers, role, raft, groupCommitIndex, appliedIndex);
            members = raft.effectiveGroupMembers();
        }
    }
}
