package dev.ashlar.raft.engine;

import java.util.List;
import java.util.Optional;

import dev.ashlar.raft.GroupStatus;

/**
 * Recognizes an exception to liveness that docs/raft.md states, in group 0: a leader's disk hangs, and the only healthy
 * voters that could challenge the {@link StalledLeader} have missed their promotion and hear no leader.
 */
final class SimMissedPromotion {
    private SimMissedPromotion() {}

    /** The leader for which the healthy nodes wait; empty in every other state. */
    static Optional<SimNode> stalledLeader(SimCluster cluster, List<SimNode> healthy) {
        return cluster.leader(0).filter(leader -> leader.diskIsHanging() && blocks(leader, healthy));
    }

    private static boolean blocks(SimNode leader, List<SimNode> healthy) {
        RaftReplica replica = leader.group(0);
        List<SimNode> voters = healthy.stream()
                .filter(node -> node.runs(0)
                        && replica.status().voters().contains(node.group(0).local()))
                .toList();
        long followers = voters.stream().filter(node -> follows(node, leader)).count();
        long missed = voters.stream()
                .filter(node -> node.group(0).status().role() == GroupStatus.Role.LEARNER)
                .filter(node -> node.group(0).status().leader().isEmpty())
                .count();
        return missed > 0
                && followers + missed == voters.size()
                && followers > 0
                && followers < replica.node().state().logReplicationQuorumSize();
    }

    private static boolean follows(SimNode node, SimNode leader) {
        GroupStatus status = node.group(0).status();
        return status.role() == GroupStatus.Role.FOLLOWER
                && status.term() == leader.group(0).status().term()
                && status.leader().equals(Optional.of(leader.group(0).local()));
    }
}
