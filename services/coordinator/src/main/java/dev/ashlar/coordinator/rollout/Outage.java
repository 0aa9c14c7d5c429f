package dev.ashlar.coordinator.rollout;

import java.util.ArrayList;
import java.util.List;

import dev.ashlar.common.cluster.Alarms;
import dev.ashlar.coordinator.control.Control;
import dev.ashlar.coordinator.membership.ShardHealth;
import dev.ashlar.coordinator.rollout.verdict.PodSample;
import dev.ashlar.coordinator.state.Presence;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardRecord;

/**
 * A shard that has no leader, or cannot commit.
 *
 * @param voters the stores of its voters
 * @param lost those that have lost the voter's disk
 * @param full those whose disk is full
 * @param isNew whether none of its replicas has been created yet
 */
record Outage(int shard, List<String> voters, List<String> lost, List<String> full, boolean isNew) {
    static List<Outage> of(Control.Seen seen) {
        List<Outage> outages = new ArrayList<>();
        for (ShardRecord shard : seen.state().shards().values()) {
            ShardHealth health = new ShardHealth(seen.state(), shard, seen.observed(), seen.nowMs());
            if (seen.observed().leader(shard.shard(), seen.nowMs()).isEmpty()
                    || !health.commitBlockers().isEmpty()) {
                List<ReplicaRecord> lost = shard.voters().stream()
                        .filter(voter -> seen.state()
                                .store(voter.store())
                                .filter(store -> store.presence() != Presence.LOST)
                                .isEmpty())
                        .toList();
                List<ReplicaRecord> full = shard.voters().stream()
                        .filter(voter -> seen.observed()
                                .store(voter.store())
                                .filter(store -> store.alarms().contains(Alarms.DISK_FULL))
                                .isPresent())
                        .toList();
                boolean isNew = shard.voters().stream().noneMatch(ReplicaRecord::created);
                outages.add(new Outage(shard.shard(), stores(shard.voters()), stores(lost), stores(full), isNew));
            }
        }
        return outages;
    }

    private static List<String> stores(List<ReplicaRecord> replicas) {
        return replicas.stream().map(replica -> replica.store().name()).sorted().toList();
    }

    /** Whether the shard loses its quorum with any one voter, and so in every release. */
    boolean needsAllVoters() {
        return voters.size() <= 2;
    }

    /** Whether something is still starting, and a majority of the voters has neither crashed nor lost its disk or node. */
    boolean mayEndByItself(List<Pod> pods) {
        List<Pod> intact = pods.stream()
                .filter(pod -> voters.contains(pod.name()) && !lost.contains(pod.name()))
                .filter(pod -> pod.isReady() || !hasFailed(pod))
                .toList();
        return isMajority(intact.size()) && (isNew || !intact.stream().allMatch(Pod::isReady));
    }

    private static boolean hasFailed(Pod pod) {
        return pod.hasLostNode()
                || PodSample.crash(pod.name(), pod.state(), pod.restarts(), pod.cause())
                        .isPresent();
    }

    private boolean isMajority(int count) {
        return 2 * count > voters.size();
    }

    String message() {
        String cause = "Shard " + shard + " has no quorum, and its writes fail";
        if (!isMajority(voters.size() - lost.size())) {
            return cause + ": the data on " + String.join(", ", lost) + " is lost. Keep the other claims, and recover"
                    + " from them or restore a backup: docs/operations/restore.md#a-lost-quorum.";
        }
        if (!full.isEmpty()) {
            return cause + ": no disk space is left on " + String.join(", ", full) + ". Raise ashlar.dev/disk-size:"
                    + " docs/operations/runbook.md#a-disk-is-full.";
        }
        return cause + ". Bring a majority of " + String.join(", ", voters) + " back with their disks; `ashlar status`"
                + " names the faults. If the fix changes the stores' pods, an automatic rollout needs a raised "
                + RolloutSettings.MODE + "-skip, and a partitioned one the partition 0.";
    }
}
