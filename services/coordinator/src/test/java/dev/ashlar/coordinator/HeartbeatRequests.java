package dev.ashlar.coordinator;

import java.util.List;

import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.common.cluster.OrderResult;
import dev.ashlar.common.cluster.ReplicaReport;
import dev.ashlar.common.cluster.SeedState;

/** Heartbeats for tests. */
public final class HeartbeatRequests {
    private HeartbeatRequests() {}

    /** The same heartbeat from a store that has received a seed. */
    public static HeartbeatRequest withSeed(HeartbeatRequest beat) {
        return new HeartbeatRequest(
                beat.name(),
                beat.diskId(),
                beat.incarnation(),
                beat.state(),
                beat.replicas(),
                beat.results(),
                beat.alarms(),
                beat.dataBytes(),
                beat.diskFreeBytes(),
                beat.readiness(),
                beat.notices(),
                beat.checks(),
                beat.view(),
                beat.logPosition(),
                beat.load(),
                beat.firstNotice(),
                beat.rollout(),
                beat.archive(),
                beat.warnings(),
                beat.node(),
                SeedState.STAGED.word());
    }

    /** A heartbeat without readiness, events, checks and load. */
    public static HeartbeatRequest plain(
            String name,
            String diskId,
            long incarnation,
            String state,
            List<ReplicaReport> replicas,
            List<OrderResult> results,
            List<String> alarms,
            long dataBytes,
            long diskFreeBytes) {
        return new HeartbeatRequest(
                name,
                diskId,
                incarnation,
                state,
                replicas,
                results,
                alarms,
                dataBytes,
                diskFreeBytes,
                "",
                List.of(),
                List.of(),
                0,
                0,
                null,
                0,
                null,
                null,
                List.of(),
                "",
                "");
    }
}
