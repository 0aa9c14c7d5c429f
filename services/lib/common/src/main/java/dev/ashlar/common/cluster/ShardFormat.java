package dev.ashlar.common.cluster;

/**
 * The data format of a shard's rows.
 *
 * @param format 0 when it is unknown
 * @param migration progress of the migration to the format of the cluster, or why it waits; empty without one. Before
 *     {@code finalize} it is empty unless the replica lacks the disk space for the next format, or reports
 *     {@link #QUOTA_REACHED}
 */
public record ShardFormat(int format, String migration) {
    public static final ShardFormat UNKNOWN = new ShardFormat(0, "");

    /** Stores send this text, and coordinators recognize it, so it must not change. */
    public static final String QUOTA_REACHED = "the keyspace default has reached 95 % of its quota";

    public ShardFormat {
        migration = migration == null ? "" : migration;
    }
}
