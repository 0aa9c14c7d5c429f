package dev.ashlar.coordinator.stop;

import java.util.List;
import java.util.Map;
import java.util.Set;

import dev.ashlar.coordinator.membership.VoterHealth;

/**
 * The coordinators' Raft group as its leader sees it. Members are named by process name.
 *
 * @param leader the member that sees this
 * @param members voters of the group
 * @param joining learners that will be additional voters
 * @param silent members that have not answered for a while
 * @param unhealthy the members that are no healthy voters
 * @param configured the number of voters that the group should have
 */
public record CoordinatorsSeen(
        String leader,
        List<String> members,
        List<String> joining,
        List<String> silent,
        Map<String, VoterHealth> unhealthy,
        int configured) {
    public CoordinatorsSeen {
        members = List.copyOf(members);
        joining = List.copyOf(joining);
        silent = List.copyOf(silent);
        unhealthy = Map.copyOf(unhealthy);
    }

    VoterHealth health(String member, Set<String> stopping) {
        if (stopping.contains(member)) {
            return VoterHealth.absent(VoterHealth.Cause.PROCESS, "is stopping");
        }
        return silent.contains(member)
                ? VoterHealth.absent(VoterHealth.Cause.PROCESS, "does not respond")
                : unhealthy.getOrDefault(member, VoterHealth.HEALTHY);
    }

    /** Members other than the leader that answer and were not allowed to stop. */
    List<String> serving(Set<String> stopping) {
        return members.stream()
                .filter(member -> !member.equals(leader) && !silent.contains(member) && !stopping.contains(member))
                .toList();
    }
}
