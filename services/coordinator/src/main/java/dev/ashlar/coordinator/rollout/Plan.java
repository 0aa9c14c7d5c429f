package dev.ashlar.coordinator.rollout;

import java.util.Optional;

/** What to do now: write the status and the partition, then delete a pod or take a sample for a trial. */
record Plan(RolloutStatus status, int partition, Optional<Pod> delete, Optional<Trial> trial) {
    /** Above any number of replicas, so Kubernetes creates every pod from the current revision. Git has it too. */
    static final int RESTING_PARTITION = 1_000_000;

    static Plan resting(RolloutStatus status) {
        return lowered(status, RESTING_PARTITION);
    }

    static Plan lowered(RolloutStatus status, int partition) {
        return new Plan(status, partition, Optional.empty(), Optional.empty());
    }

    /** Deletes the pod only once Kubernetes has this partition, which selects the revision of the pod's successor. */
    Plan deleting(Optional<Pod> pod, StoreSet set) {
        return set.partition() == partition ? new Plan(status, partition, pod, trial) : this;
    }

    Plan judging(Trial subject) {
        return new Plan(status, partition, delete, Optional.of(subject));
    }
}
