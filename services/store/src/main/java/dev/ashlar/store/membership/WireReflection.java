package dev.ashlar.store.membership;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.quarkus.runtime.annotations.RegisterForReflection;

import dev.ashlar.common.cluster.AdminAnswer;
import dev.ashlar.common.cluster.ArchiveStatus;
import dev.ashlar.common.cluster.BackupStatus;
import dev.ashlar.common.cluster.ClusterSummary;
import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.cluster.Event;
import dev.ashlar.common.cluster.GateAnswer;
import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.common.cluster.HeartbeatResponse;
import dev.ashlar.common.cluster.MemberProgress;
import dev.ashlar.common.cluster.Order;
import dev.ashlar.common.cluster.OrderResult;
import dev.ashlar.common.cluster.RegisterRequest;
import dev.ashlar.common.cluster.RegisterResponse;
import dev.ashlar.common.cluster.ReplicaCheck;
import dev.ashlar.common.cluster.ReplicaInfo;
import dev.ashlar.common.cluster.ReplicaReport;
import dev.ashlar.common.cluster.RolloutTarget;
import dev.ashlar.common.cluster.ShardFormat;
import dev.ashlar.common.cluster.ShardInfo;
import dev.ashlar.common.cluster.StopRequest;
import dev.ashlar.common.cluster.StoreEvent;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.common.cluster.StoreLoad;
import dev.ashlar.common.cluster.Timeline;

/** Registration of the records that become JSON, so that a native image keeps the parts that Jackson needs. */
@RegisterForReflection(
        targets = {
            // Named in application.properties and created by that name.
            PropertyNamingStrategies.SnakeCaseStrategy.class,
            AdminAnswer.class,
            ClusterSummary.class,
            ClusterView.class,
            CoordinatorInfo.class,
            GateAnswer.class,
            HeartbeatRequest.class,
            HeartbeatResponse.class,
            MapState.class,
            StoreEvent.class,
            Order.class,
            OrderResult.class,
            RegisterRequest.class,
            RegisterResponse.class,
            ReplicaCheck.class,
            ReplicaInfo.class,
            ReplicaReport.class,
            MemberProgress.class,
            RolloutTarget.class,
            ArchiveStatus.class,
            BackupStatus.class,
            ShardFormat.class,
            ShardInfo.class,
            StopRequest.class,
            StoreInfo.class,
            StoreLoad.class,
            StoreLoad.KeyspaceLoad.class,
            Timeline.class,
            Timeline.Sample.class,
            Timeline.PhaseChange.class,
            Event.class
        })
final class WireReflection {
    private WireReflection() {}
}
