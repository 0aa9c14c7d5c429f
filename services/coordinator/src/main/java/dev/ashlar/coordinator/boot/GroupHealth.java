package dev.ashlar.coordinator.boot;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import dev.ashlar.common.StoreId;
import dev.ashlar.coordinator.bootstrap.GroupMembers;
import dev.ashlar.coordinator.group.ClusterGroup;
import dev.ashlar.coordinator.membership.VoterHealth;
import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.Member;

/**
 * The health of the coordinators as voters of their own group, as their leader sees it. The keys are process names.
 *
 * @param alarms as each coordinator last reported them
 */
public record GroupHealth(Map<String, VoterHealth> unhealthy, Map<String, List<String>> alarms) {
    public static GroupHealth of(CoordinatorNode node, ClusterGroup group) {
        return of(node, group, group.status());
    }

    /** The health of the voters of this status, which may have changed since the caller read it. */
    static GroupHealth of(CoordinatorNode node, ClusterGroup group, GroupStatus status) {
        Map<String, VoterHealth> unhealthy = new TreeMap<>();
        Map<String, List<String>> alarms = new TreeMap<>();
        for (Member voter : status.voters()) {
            String name = StoreId.parse(voter.nodeId()).name();
            List<String> raised = node.heard(voter.nodeId())
                    .map(heard -> heard.report().alarms())
                    .orElse(List.of());
            VoterHealth health = GroupMembers.health(voter, status, group.progress(), raised);
            alarms.put(name, raised);
            if (!health.isHealthy()) {
                unhealthy.put(name, health);
            }
        }
        return new GroupHealth(unhealthy, alarms);
    }
}
