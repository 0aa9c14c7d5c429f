package dev.ashlar.acceptance.cluster;

/** Size of a cluster under test. Every shard has three replicas, or as many as there are stores. */
public record ClusterSize(int stores, int coordinators, int shards) {
    /** The size of the cluster that {@code make run} starts. */
    public static final ClusterSize STANDARD = new ClusterSize(3, 3, 1);

    /**
     * The standard size with one coordinator, for tests that do not involve coordinators: four processes cost less than
     * six.
     */
    public static final ClusterSize ONE_COORDINATOR = new ClusterSize(3, 1, 1);

    /** The standard size with several shards, so that every store leads some of them and follows in others. */
    public static final ClusterSize SIX_SHARDS = new ClusterSize(3, 3, 6);

    /** Many shards on few stores, the configuration in which shards without a leader are most likely. */
    public static final ClusterSize MANY_SHARDS = new ClusterSize(3, 3, 24);

    private static final int REPLICAS_MAX = 3;

    /** Replicas of each shard. */
    int replicas() {
        return Math.min(REPLICAS_MAX, stores);
    }
}
