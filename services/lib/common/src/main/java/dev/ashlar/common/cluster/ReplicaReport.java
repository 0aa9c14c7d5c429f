package dev.ashlar.common.cluster;

import java.util.List;

/**
 * Status of one replica, as reported by its store. {@code role} is the word of a {@link ReplicaRole};
 * {@code leaderReplica} is 0 when no leader is known; {@code lagEntries} is the number of committed entries not yet
 * applied; {@code members} is the membership that this replica has applied.
 *
 * @param progress on the leader, the replication progress of each member
 */
public record ReplicaReport(
        int shard,
        long replica,
        String role,
        int term,
        long leaderReplica,
        long commitIndex,
        long appliedIndex,
        long lagEntries,
        long revision,
        long membersIndex,
        List<ReplicaInfo> members,
        ShardFormat data,
        List<MemberProgress> progress) {
    public ReplicaReport {
        data = data == null ? ShardFormat.UNKNOWN : data;
    }

    /** Whether the replica has this role. */
    public boolean is(ReplicaRole asked) {
        return role.equals(asked.word());
    }
}
