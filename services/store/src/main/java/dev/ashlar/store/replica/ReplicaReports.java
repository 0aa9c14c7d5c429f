package dev.ashlar.store.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

import dev.ashlar.common.cluster.ReplicaInfo;
import dev.ashlar.common.cluster.ReplicaKind;
import dev.ashlar.common.cluster.ReplicaReport;
import dev.ashlar.common.cluster.ShardFormat;
import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.Member;

/** Conversion of replicas to the reports in a heartbeat. */
public final class ReplicaReports {
    private ReplicaReports() {}

    public static ReplicaReport of(Replica replica, ShardFormat data) {
        GroupStatus status = replica.group().status();
        return new ReplicaReport(
                replica.shard(),
                replica.local().replicaId(),
                status.role().name().toLowerCase(Locale.ROOT),
                status.term(),
                status.leader().map(Member::replicaId).orElse(0L),
                status.commitIndex(),
                status.appliedIndex(),
                status.lagEntries(),
                replica.kv().revision(),
                status.membersIndex(),
                members(status),
                data,
                replica.group().progress());
    }

    public static List<ReplicaInfo> members(GroupStatus status) {
        List<ReplicaInfo> members = new ArrayList<>();
        status.voters()
                .forEach(
                        member -> members.add(new ReplicaInfo(member.nodeId(), member.replicaId(), ReplicaKind.VOTER)));
        status.learners()
                .forEach(member ->
                        members.add(new ReplicaInfo(member.nodeId(), member.replicaId(), ReplicaKind.LEARNER)));
        return members;
    }
}
