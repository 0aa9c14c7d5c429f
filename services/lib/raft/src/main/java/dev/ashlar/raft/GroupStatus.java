package dev.ashlar.raft;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Status of a replica at one moment. Immutable; read from any thread.
 *
 * @param leader the leader that this replica knows of
 * @param commitIndex the highest index that this replica has in its log and knows to be committed
 * @param groupCommitIndex the highest index that this replica knows the group to have committed; far above
 *     {@code commitIndex} while the replica waits for a snapshot
 * @param lastIndex the index of the last log entry
 * @param membersIndex the log index of the membership, 0 for the initial membership
 * @param matchIndexes on the leader: the highest index that each other member is known to have
 */
public record GroupStatus(
        int groupId,
        Member local,
        Role role,
        int term,
        Optional<Member> leader,
        long commitIndex,
        long groupCommitIndex,
        long appliedIndex,
        long lastIndex,
        long membersIndex,
        List<Member> voters,
        List<Member> learners,
        Map<Member, Long> matchIndexes) {

    /** Number of entries that the group has committed and this replica has not applied yet. */
    public long lagEntries() {
        return Math.max(0, groupCommitIndex - appliedIndex);
    }

    /** Raft role of a replica. */
    public enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        LEARNER,
        /** The replica was stopped by a fault, or is being deleted. */
        STOPPED
    }
}
