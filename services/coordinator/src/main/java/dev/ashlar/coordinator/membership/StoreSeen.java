package dev.ashlar.coordinator.membership;

import java.util.List;
import java.util.Map;

import dev.ashlar.common.cluster.Alarms;
import dev.ashlar.common.cluster.ArchiveStatus;
import dev.ashlar.common.cluster.Readiness;
import dev.ashlar.common.cluster.ReplicaReport;
import dev.ashlar.common.cluster.RolloutTarget;
import dev.ashlar.common.cluster.StoreLoad;
import dev.ashlar.common.cluster.StoreState;
import dev.ashlar.coordinator.state.ClusterCommand;

/**
 * The last heartbeat of a store process, with the state of its current series of heartbeats. Times are of a monotonic
 * clock, in milliseconds.
 *
 * @param sinceMs start of the series of heartbeats without a gap
 * @param state as the store reports it, {@code UP} or {@code DRAINING}
 * @param replicas reports by shard; only replicas that the map assigns to the store
 * @param orphans replicas that the store still has although they are no longer members of their shards
 * @param readiness as the store reports it
 * @param readySinceMs when the store first reported in this series that it is ready; {@link #ALWAYS} when it always
 *     did, {@link #NEVER} while it reports that it is starting
 * @param troubleMs when the store last reported in this series that its disk is full, slow or lacks space for a
 *     snapshot, or that its link is slow, by alarm
 * @param load null when the heartbeat has none
 * @param rollout null when the store does not know its StatefulSet
 * @param archive null when the store expects no archiver
 * @param warnings the store's lines for the status
 * @param node empty when the store reports none
 * @param hasSeed whether the store has received a seed, which it still reports after its use
 */
public record StoreSeen(
        long incarnation,
        long lastMs,
        long sinceMs,
        StoreState state,
        Map<Integer, ReplicaReport> replicas,
        List<ClusterCommand.ReplicaRef> orphans,
        List<String> alarms,
        long dataBytes,
        long diskFreeBytes,
        Readiness readiness,
        long readySinceMs,
        Map<String, Long> troubleMs,
        StoreLoad load,
        RolloutTarget rollout,
        ArchiveStatus archive,
        List<String> warnings,
        String node,
        boolean hasSeed) {
    /** Since before the first heartbeat that this coordinator received. */
    public static final long ALWAYS = Long.MIN_VALUE;

    /** Not yet ready. */
    public static final long NEVER = Long.MAX_VALUE;

    public StoreSeen {
        replicas = Map.copyOf(replicas);
        orphans = List.copyOf(orphans);
        alarms = List.copyOf(alarms);
        troubleMs = Map.copyOf(troubleMs);
        warnings = List.copyOf(warnings);
    }

    /**
     * Whether the disk has had free space for long enough to rely on it. A store with an almost full disk refuses
     * writes now and then; leaderships would move back and forth with it.
     */
    public boolean hasDiskSpaceAt(long nowMs) {
        return isPast(Alarms.DISK_FULL, Timing.DISK_STEADY_MS, nowMs);
    }

    /**
     * Why no leadership should move to this store because of its disk or link, as text; empty when one may. A disk that hung
     * may hang again.
     */
    public String troubleAt(long nowMs) {
        if (!hasDiskSpaceAt(nowMs)) {
            return "a full disk";
        }
        if (!hasHealthyDiskAt(nowMs)) {
            return "a slow disk";
        }
        return isPast(Alarms.LINK_SLOW, Timing.LINK_STEADY_MS, nowMs) ? "" : "a slow link";
    }

    public boolean hasHealthyDiskAt(long nowMs) {
        return hasDiskSpaceAt(nowMs)
                && isPast(Alarms.DISK_SLOW, Timing.DISK_STEADY_MS, nowMs)
                && isPast(Alarms.DISK_DEGRADED, Timing.DISK_STEADY_MS, nowMs);
    }

    /** Whether the disk and the link can take the writes of a leader. */
    public boolean takesWritesAt(long nowMs) {
        return troubleAt(nowMs).isEmpty();
    }

    /**
     * Whether the store can receive a replica of a shard. After it lacked the disk space for one, it is not tried again
     * for {@link Timing#REPLICA_RETRY_MS}.
     */
    public boolean takesReplicaAt(int shard, long nowMs) {
        return hasDiskSpaceAt(nowMs) && isPast(Alarms.NO_ROOM_FOR_SNAPSHOT + shard, Timing.REPLICA_RETRY_MS, nowMs);
    }

    private boolean isPast(String alarm, long forMs, long nowMs) {
        Long toldMs = troubleMs.get(alarm);
        return toldMs == null || nowMs - toldMs >= forMs;
    }

    public boolean freshAt(long nowMs) {
        return nowMs - lastMs <= Timing.FRESH_MS;
    }

    /** Whether the store sends heartbeats, and is not about to stop. */
    public boolean runsAt(long nowMs) {
        return freshAt(nowMs) && state == StoreState.UP;
    }

    /** Whether the store has sent heartbeats without a gap for long enough to rely on it, and is not about to stop. */
    public boolean steadyAt(long nowMs) {
        return runsAt(nowMs) && nowMs - sinceMs >= Timing.STEADY_MS;
    }
}
