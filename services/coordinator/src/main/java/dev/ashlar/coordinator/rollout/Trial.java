package dev.ashlar.coordinator.rollout;

import java.util.List;

import dev.ashlar.coordinator.rollout.RolloutStatus.Stage;
import dev.ashlar.coordinator.rollout.verdict.Soak;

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
        RolloutSettings settings) {

    Soak.Mode mode() {
        return switch (stage) {
            case LEADER -> Soak.Mode.CANARY_LEADS;
            case RETURNING -> Soak.Mode.OLD_PODS_FAIL;
            case FOLLOWER, ANY_ROLE, UNJUDGED -> Soak.Mode.COMPARE;
        };
    }
}
