package dev.ashlar.common.cluster;

import java.util.List;

/**
 * A shard in the map. {@code epoch} grows with every change; {@code preferredLeader} is a replica id or 0;
 * {@code leaderReplica} and {@code term} are the newest that a leader has reported, 0 when unknown.
 */
public record ShardInfo(
        int shard,
        long epoch,
        List<ReplicaInfo> replicas,
        long preferredLeader,
        long leaderReplica,
        int term,
        long revision,
        ShardFormat data) {
    public ShardInfo {
        data = data == null ? ShardFormat.UNKNOWN : data;
    }
}
