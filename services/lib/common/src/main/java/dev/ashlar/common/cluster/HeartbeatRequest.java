package dev.ashlar.common.cluster;

import java.util.List;

/**
 * Heartbeat of a store to the leading coordinator, every second, and more often until the store is ready:
 * {@code POST /internal/v1/stores/heartbeat}. {@code readiness} is ready or starting, empty from a version that does
 * not report it. {@code view} is the view number from the last response, 0 without a response. {@code logPosition} only
 * grows for a disk, 0 from a version that does not report it. {@code load} is null from such a version.
 *
 * @param firstNotice sequence number of the first of {@code notices} in this process, from 1; 0 from an older version
 * @param rollout null outside Kubernetes, and from an older version
 * @param archive null when the store expects no archiver, and from an older version
 * @param warnings lines for {@link ClusterView#warnings}; null from an older version
 * @param node the machine that runs the store; empty when it is unknown, and null from an older version
 * @param seed the word of this store's {@link SeedState}; null from an older version
 */
public record HeartbeatRequest(
        String name,
        String diskId,
        long incarnation,
        String state,
        List<ReplicaReport> replicas,
        List<OrderResult> results,
        List<String> alarms,
        long dataBytes,
        long diskFreeBytes,
        String readiness,
        List<StoreEvent> notices,
        List<ReplicaCheck> checks,
        long view,
        long logPosition,
        StoreLoad load,
        long firstNotice,
        RolloutTarget rollout,
        ArchiveStatus archive,
        List<String> warnings,
        String node,
        String seed) {
    /** A heartbeat as releases before 0.6.0 send it. */
    public HeartbeatRequest(
            String name,
            String diskId,
            long incarnation,
            String state,
            List<ReplicaReport> replicas,
            List<OrderResult> results,
            List<String> alarms,
            long dataBytes,
            long diskFreeBytes,
            String readiness,
            List<StoreEvent> notices,
            List<ReplicaCheck> checks,
            long view,
            long logPosition,
            StoreLoad load,
            long firstNotice,
            RolloutTarget rollout,
            ArchiveStatus archive) {
        this(
                name,
                diskId,
                incarnation,
                state,
                replicas,
                results,
                alarms,
                dataBytes,
                diskFreeBytes,
                readiness,
                notices,
                checks,
                view,
                logPosition,
                load,
                firstNotice,
                rollout,
                archive,
                List.of(),
                "",
                "");
    }
}
