package dev.ashlar.common.backup;

import java.nio.charset.StandardCharsets;

/**
 * A key with its value and metadata, or a part of a keyspace of etcd's API ({@link #ofKeyspace}, {@link #keyspace}).
 *
 * @param value must not be changed
 * @param revision revision of the shard that last wrote the key
 * @param createRevision revision of the shard that created the key
 * @param ttlMs remaining time to live in milliseconds, 0 for none
 */
@SuppressWarnings("ArrayRecordComponent") // Items are never compared, and copying up to 1 MiB each would be a waste.
public record BackupItem(String key, byte[] value, String contentType, long revision, long createRevision, long ttlMs) {
    /**
     * Creates an item for a row of a keyspace, in an encoding that only stores can read. The item has no key; rows are
     * read back in the order in which they were written.
     */
    public static BackupItem ofKeyspace(byte[] row) {
        return ofKeyspace(row, 0);
    }

    /** As {@link #ofKeyspace(byte[])}, for the row of a key with a ttl. The row itself has none. */
    public static BackupItem ofKeyspace(byte[] row, long ttlMs) {
        return new BackupItem("", row, "", 0, 0, ttlMs);
    }

    /**
     * Creates the item that begins a keyspace: the rows that follow belong to that keyspace. Rows before the first such
     * item belong to {@code default}.
     */
    public static BackupItem keyspace(String name, long quotaBytes, int requestsPerS) {
        return keyspace(name, quotaBytes, requestsPerS, "");
    }

    /** @param retention the one that the keyspace stores, such as {@code 1h}; empty for none */
    public static BackupItem keyspace(String name, long quotaBytes, int requestsPerS, String retention) {
        return new BackupItem("", retention.getBytes(StandardCharsets.UTF_8), name, quotaBytes, requestsPerS, 0);
    }

    /** Whether a backup can have a keyspace with this name. */
    public static boolean isKeyspaceName(String name) {
        return name.matches("[-a-z0-9]{1,63}");
    }

    public boolean beginsKeyspace() {
        return isOfKeyspace() && !contentType.isEmpty();
    }

    public String keyspaceName() {
        return contentType;
    }

    public long keyspaceQuotaBytes() {
        return revision;
    }

    public long keyspaceRequestsPerS() {
        return createRevision;
    }

    public String keyspaceRetention() {
        return new String(value, StandardCharsets.UTF_8);
    }

    public boolean isOfKeyspace() {
        return key.isEmpty();
    }

    /** Size of key and value in bytes, as counted by the backup. */
    public long payloadBytes() {
        return key.getBytes(StandardCharsets.UTF_8).length + (long) value.length;
    }
}
