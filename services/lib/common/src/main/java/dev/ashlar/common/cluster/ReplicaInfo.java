package dev.ashlar.common.cluster;

/**
 * A replica of a shard: the store that hosts it (name.diskid), a replica id that is never reused in the shard, and the
 * word of a {@link ReplicaKind}.
 */
public record ReplicaInfo(String store, long replica, String kind) {
    public ReplicaInfo(String store, long replica, ReplicaKind kind) {
        this(store, replica, kind.word());
    }

    /** Whether the replica is a voter, whose acknowledgement counts towards a quorum. */
    public boolean votes() {
        return kind.equals(ReplicaKind.VOTER.word());
    }
}
