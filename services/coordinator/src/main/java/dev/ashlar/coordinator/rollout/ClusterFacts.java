package dev.ashlar.coordinator.rollout;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

import dev.ashlar.coordinator.control.Control;
import dev.ashlar.coordinator.membership.ShardHealth;
import dev.ashlar.coordinator.membership.VoterHealth;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardRecord;

/**
 * What a rollout needs to know from the leading coordinator. Stores are named as their pods are.
 *
 * @param voters the stores with a voter of shard 0; empty before the shards are placed
 * @param votersOfAnyShard the stores on which some quorum depends
 * @param leader the store that leads shard 0, or empty
 * @param preferredLeader the store that should lead shard 0, or empty
 * @param unhealthy by store: why one of its voters is not healthy, as a sentence
 * @param addresses by store: {@code host:port} of its HTTP API
 */
record ClusterFacts(
        Set<String> voters,
        Set<String> votersOfAnyShard,
        String leader,
        String preferredLeader,
        Map<String, String> unhealthy,
        Map<String, String> addresses) {

    static ClusterFacts of(Control.Seen seen) {
        ClusterState state = seen.state();
        Map<String, String> unhealthy = new TreeMap<>();
        Set<String> votersOfAnyShard = new HashSet<>();
        for (ShardRecord shard : state.shards().values()) {
            ShardHealth health = new ShardHealth(state, shard, seen.observed(), seen.nowMs());
            for (ReplicaRecord voter : shard.voters()) {
                votersOfAnyShard.add(name(voter));
                VoterHealth found = health.of(voter);
                if (!found.isHealthy()) {
                    unhealthy.putIfAbsent(
                            name(voter),
                            "the voter of shard " + shard.shard() + " on " + name(voter) + " " + found.reason());
                }
            }
        }
        Map<String, String> addresses = new HashMap<>();
        state.presentStores().forEach(store -> addresses.put(store.id().name(), store.httpAddress()));
        Optional<ShardRecord> first = Optional.ofNullable(state.shards().get(0));
        return new ClusterFacts(
                first.stream()
                        .flatMap(shard -> shard.voters().stream())
                        .map(ClusterFacts::name)
                        .collect(Collectors.toSet()),
                votersOfAnyShard,
                seen.observed()
                        .leader(0, seen.nowMs())
                        .flatMap(leader -> first.flatMap(shard -> shard.replica(leader.replica())))
                        .map(ClusterFacts::name)
                        .orElse(""),
                first.flatMap(shard -> shard.replica(shard.preferredLeader()))
                        .map(ClusterFacts::name)
                        .orElse(""),
                unhealthy,
                addresses);
    }

    private static String name(ReplicaRecord replica) {
        return replica.store().name();
    }
}
