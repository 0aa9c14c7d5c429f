package dev.ashlar.common.cluster;

/** Present Raft role of a replica. */
public enum ReplicaRole implements Word {
    LEADER,
    FOLLOWER,
    CANDIDATE,
    LEARNER,
    /** Stopped by a fault, or being deleted. */
    STOPPED
}
