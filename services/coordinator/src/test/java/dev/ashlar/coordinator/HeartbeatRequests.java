package dev.ashlar.coordinator;

import java.util.List;

import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.common.cluster.OrderResult;
import dev.ashlar.common.cluster.ReplicaReport;

/** Heartbeats for tests. */
public final class HeartbeatRequests {
    private HeartbeatRequests() {}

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
                null);
    }
}
