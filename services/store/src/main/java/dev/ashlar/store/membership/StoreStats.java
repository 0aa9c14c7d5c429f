package dev.ashlar.store.membership;

import java.util.List;
import java.util.Optional;

import dev.ashlar.common.cluster.ArchiveStatus;
import dev.ashlar.common.cluster.Readiness;
import dev.ashlar.common.cluster.RolloutTarget;
import dev.ashlar.common.cluster.StoreLoad;
import dev.ashlar.common.cluster.StoreState;

/**
 * State of a store for its heartbeat, besides its replicas.
 *
 * @param state {@code UP} or {@code DRAINING}
 * @param alarms fixed names such as {@code disk_full}
 * @param node the machine that runs the store; empty when it is unknown
 */
public record StoreStats(
        StoreState state,
        List<String> alarms,
        long dataBytes,
        long diskFreeBytes,
        Readiness readiness,
        StoreLoad load,
        Optional<RolloutTarget> rollout,
        Optional<ArchiveStatus> archive,
        String node) {}
