package dev.ashlar.common.cluster;

/**
 * The data format of a shard's rows.
 *
 * @param format 0 when it is unknown, as from stores of release 0.1.0
 * @param migration progress of the migration to the format of the cluster, or why it waits; empty without one. Before
 *     {@code finalize} it is empty unless the replica lacks the disk space for the next format
 */
public record ShardFormat(int format, String migration) {
    public static final ShardFormat UNKNOWN = new ShardFormat(0, "");

    public ShardFormat {
        migration = migration == null ? "" : migration;
    }
}
