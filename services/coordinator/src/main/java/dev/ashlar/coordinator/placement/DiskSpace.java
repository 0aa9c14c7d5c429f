package dev.ashlar.coordinator.placement;

import dev.ashlar.common.StoreId;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardRecord;

/**
 * Rule for leaderships when disks are full or slow: a leadership moves to a healthy disk only if a majority of the
 * shard's disks is healthy. Otherwise the new leader could not commit and would step down, while the present leader
 * still serves reads.
 */
final class DiskSpace {
    private DiskSpace() {}

    /** Whether a majority of the shard's voters is on steady stores whose disks take writes. */
    static boolean hasMajority(ShardRecord shard, Observed observed, long nowMs) {
        long voters = shard.replicas().stream().filter(DiskSpace::votes).count();
        long withDiskSpace = shard.replicas().stream()
                .filter(DiskSpace::votes)
                .filter(replica -> observed.store(replica.store())
                        .filter(seen -> seen.steadyAt(nowMs) && seen.hasHealthyDiskAt(nowMs))
                        .isPresent())
                .count();
        return withDiskSpace > voters / 2;
    }

    /** Whether the leadership of the shard should move away from a store because of its disk or link. */
    static boolean shouldMoveLeadership(ShardRecord shard, StoreId store, Observed observed, long nowMs) {
        return observed.store(store).filter(seen -> !seen.takesWritesAt(nowMs)).isPresent()
                && hasMajority(shard, observed, nowMs);
    }

    private static boolean votes(ReplicaRecord replica) {
        return replica.kind() == ReplicaRecord.Kind.VOTER;
    }
}
