package dev.ashlar.common.cluster;

/**
 * The data format of a shard's rows.
 *
 * @param format 0 when it is unknown, as before a replica with old data has checked its disk space
 * @param migration progress of the migration to the format of the cluster, or why it waits; empty without one. Until the
 *     cluster is finalized, only the obstacles of the replica count
 */
public record ShardFormat(int format, String migration) {
    public static final ShardFormat UNKNOWN = new ShardFormat(0, "");

    /** Words in {@link #migration} by which coordinators recognize a lack of space. They must not change. */
    public static final String SPACE = "free disk space";

    public ShardFormat {
        migration = migration == null ? "" : migration;
    }

    /** The line in {@link ClusterView#problems} for a shard that is being migrated. */
    public String problem(int shard) {
        return ClusterView.MIGRATING + "shard " + shard + ": " + migration;
    }
}
