package dev.ashlar.store.kv.row;

/**
 * Key with its value, as a reader sees it.
 *
 * @param value empty when only keys were requested
 * @param revision revision of the shard that last wrote the key; the key's ETag
 * @param createRevision revision of the shard that created the key
 * @param expiresAtMs shard time in milliseconds since 1970; 0 for never. An expired key stays until its expiry is
 *     applied
 * @param isLeased whether {@code expiresAtMs} is the end of a lease of etcd's API, and not of a TTL
 * @param lease ID of the lease; 0 for none. Also 0 in a page from another store, since pages do not carry the ID
 */
@SuppressWarnings("ArrayRecordComponent") // As in KvCommand.Put: the bytes go to the socket without a copy.
public record Item(
        String key,
        byte[] value,
        String contentType,
        long revision,
        long createRevision,
        long expiresAtMs,
        boolean isLeased,
        long lease) {
    /** An item without the ID of its lease. */
    public Item(
            String key,
            byte[] value,
            String contentType,
            long revision,
            long createRevision,
            long expiresAtMs,
            boolean isLeased) {
        this(key, value, contentType, revision, createRevision, expiresAtMs, isLeased, 0);
    }

    /** An item without a lease. */
    public Item(String key, byte[] value, String contentType, long revision, long createRevision, long expiresAtMs) {
        this(key, value, contentType, revision, createRevision, expiresAtMs, false);
    }
}
