package dev.ashlar.raft.engine;

import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.LeaderState;
import io.microraft.impl.state.RaftState;

/**
 * Counts a leader's own copy of its entries towards their commit, once the log has synced them.
 *
 * <p>With an even number of voters, MicroRaft commits with half of them. That is not safe for a new leader: a former
 * leader may have appended an entry that removes a voter, and that no other replica has seen. The other half is then a
 * majority of the former leader's voters, and can elect the former leader again. So a new leader's first entry needs a
 * full majority, whose members refuse every older log from then on. Until that entry is committed, the leader's copy is
 * <em>withheld</em>: the copy does not count, so one more follower must store the entry, and {@link GroupPort} sends
 * entries only after their sync, so that the copy exists all the same.
 *
 * <p>Engine thread only.
 */
final class OwnCopy {
    private final Leadership leadership;
    private RaftNodeImpl node;

    /** The term in which this replica, as leader, has synced its log up to {@link #syncedIndex}. */
    private int syncedTerm;

    private long syncedIndex;

    OwnCopy(Leadership leadership) {
        this.leadership = leadership;
    }

    void bind(RaftNodeImpl raft) {
        node = raft;
    }

    boolean isWithheld() {
        RaftState raft = node.state();
        return !leadership.isCaughtUp() && raft.logReplicationQuorumSize() < raft.leaderElectionQuorumSize();
    }

    /** Records that the leader's log is durable up to an index. */
    void synced(long index) {
        syncedTerm = node.state().term();
        syncedIndex = index;
        node.state().leaderState().flushTaskSubmitted(false);
        count();
    }

    /**
     * Counts the synced entries towards their commit, unless the copy is withheld. Must be called again when the first
     * entry of the term is applied.
     */
    void count() {
        LeaderState leader = node.state().leaderState();
        if (leader != null
                && syncedTerm == node.state().term()
                && syncedIndex > leader.flushedLogIndex()
                && !isWithheld()) {
            leader.flushedLogIndex(syncedIndex);
            node.tryAdvanceCommitIndex();
        }
    }
}
