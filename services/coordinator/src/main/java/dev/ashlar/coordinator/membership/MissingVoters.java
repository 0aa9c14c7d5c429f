package dev.ashlar.coordinator.membership;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.Alarms;
import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.coordinator.state.ClusterCommand.ReplicaRef;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.ReplicaRecord;

/**
 * Voters that are missing from the heartbeats of their running stores: the replica does not exist or cannot be opened,
 * and does not come back by itself. Such a voter counts as damaged until its store reports it.
 *
 * <p>A store whose disk is full is not counted, since its replicas start as soon as there is free space. A store that
 * has restarted gets the whole time again. Not thread-safe; {@link Observations} guards it.
 */
final class MissingVoters {
    /**
     * A missing voter.
     *
     * @param sinceMs when this process sent the first heartbeat without the replica
     * @param lastMs when this process sent the last heartbeat without the replica
     */
    private record Missing(StoreId store, long incarnation, long sinceMs, long lastMs) {}

    private final Map<ReplicaRef, Missing> missing = new HashMap<>();

    void onHeartbeat(ClusterState state, StoreId store, HeartbeatRequest beat, long nowMs) {
        missing.values().removeIf(each -> each.store().equals(store) && each.incarnation() != beat.incarnation());
        boolean full = beat.alarms().contains(Alarms.DISK_FULL);
        state.shards().values().forEach(shard -> {
            Optional<ReplicaRecord> voter =
                    shard.on(store).filter(replica -> replica.created() && replica.kind() == ReplicaRecord.Kind.VOTER);
            if (voter.isEmpty()) {
                return;
            }
            ReplicaRef ref = new ReplicaRef(shard.shard(), voter.get().replica());
            boolean there = beat.replicas().stream()
                    .anyMatch(report -> report.shard() == ref.shard() && report.replica() == ref.replica());
            if (there || full) {
                missing.remove(ref);
            } else {
                missing.compute(
                        ref,
                        (same, before) -> new Missing(
                                store, beat.incarnation(), before == null ? nowMs : before.sinceMs(), nowMs));
            }
        });
    }

    /** Voters that have been missing for {@link Timing#MISSING_MS}, by shard and replica, with the reason. */
    Map<Integer, Map<Long, String>> overdue(ClusterState state, long nowMs) {
        missing.keySet().removeIf(ref -> Optional.ofNullable(state.shards().get(ref.shard()))
                .flatMap(shard -> shard.replica(ref.replica()))
                .isEmpty());
        Map<Integer, Map<Long, String>> found = new HashMap<>();
        missing.forEach((ref, each) -> {
            if (nowMs - each.sinceMs() >= Timing.MISSING_MS && nowMs - each.lastMs() <= Timing.FRESH_MS) {
                found.computeIfAbsent(ref.shard(), shard -> new HashMap<>())
                        .put(
                                ref.replica(),
                                each.store().name() + " runs without it since " + Timing.MISSING_MS / 60_000
                                        + " minutes");
            }
        });
        return found;
    }
}
