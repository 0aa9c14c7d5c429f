package dev.ashlar.coordinator.rollout;

import java.util.List;

import dev.ashlar.coordinator.rollout.RolloutStatus.Stage;

/**
 * The subject of a soak. A verdict applies only to an equal trial.
 *
 * @param updatedUids the pods that are judged
 * @param leaders the stores of which one must lead shard 0; empty if any may
 */
record Trial(
        List<String> updatedUids,
        int replicas,
        Stage stage,
        List<String> leaders,
        long soakS,
        RolloutSettings settings) {}
