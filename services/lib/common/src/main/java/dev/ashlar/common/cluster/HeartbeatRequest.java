package dev.ashlar.common.cluster;

import java.util.List;

/**
 * Heartbeat of a store to the leading coordinator, every second, and more often until the store is ready:
 * {@code POST /internal/v1/stores/heartbeat}. {@code readiness} is ready or starting. {@code view} is the view number
 * from the last response, 0 without a response. {@code logPosition} only grows for a disk.
 *
 * @param firstNotice sequence number of the first of {@code notices} in this process, from 1
 * @param rollout null outside Kubernetes
 * @param archive null when the store expects no archiver
 * @param warnings lines for {@link ClusterView#warnings}
 * @param node the machine that runs the store; empty when it is unknown
 * @param seed the word of this store's {@link SeedState}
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
        String seed) {}
