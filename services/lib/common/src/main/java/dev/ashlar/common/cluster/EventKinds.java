package dev.ashlar.common.cluster;

/** Kinds of {@link Event} that tell a planned stop from a crash, and that mark outages. */
public final class EventKinds {
    public static final String STORE_REGISTERED = "store_registered";
    /** The coordinators have permitted a store to stop. */
    public static final String STORE_STOPPING = "store_stopping";
    /** A store has transferred its leaderships and ends. The store reports this with its last heartbeat. */
    public static final String STORE_STOPPED = "store_stopped";
    /** A store has ended without a planned stop. The next process on its disk reports this. */
    public static final String STORE_CRASHED = "store_crashed";

    public static final String COORDINATOR_STOPPING = "coordinator_stopping";
    public static final String COORDINATOR_CRASHED = "coordinator_crashed";

    public static final String SHARD_LEADER_LOST = "shard_leader_lost";
    /** A shard has a leader after {@link #SHARD_LEADER_LOST}. */
    public static final String SHARD_SERVES = "shard_serves";
    /** The end of a period in which no leading coordinator observed the cluster. */
    public static final String CLUSTER_UNOBSERVED = "cluster_unobserved";

    private EventKinds() {}
}
