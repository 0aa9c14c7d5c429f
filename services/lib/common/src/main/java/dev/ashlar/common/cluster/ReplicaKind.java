package dev.ashlar.common.cluster;

/** Whether a replica votes. */
public enum ReplicaKind implements Word {
    VOTER,
    LEARNER
}
