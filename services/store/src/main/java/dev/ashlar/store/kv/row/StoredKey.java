package dev.ashlar.store.kv.row;

import java.io.IOException;
import java.util.Optional;

import dev.ashlar.common.Limits;

/**
 * A key as it is stored. Its value may be in another row, and is read on demand.
 *
 * @param name any bytes: etcd's API writes keys that {@code /v1/kv} cannot name
 * @param lease lease of etcd's API; 0 for none
 * @param valueBytes length of the value; {@link #UNKNOWN} when only reading it can tell
 * @param storedBytes bytes that the key adds to the size of a page or of a range deletion, apart from its name
 */
@SuppressWarnings("ArrayRecordComponent") // Short-lived, and never compared.
public record StoredKey(
        byte[] name, ItemMeta meta, String contentType, long lease, int valueBytes, int storedBytes, Value value) {
    public static final int UNKNOWN = -1;

    private static final byte[] NOTHING = {};

    /** Lazy reader of a value. It must not be called during a scan. */
    @FunctionalInterface
    public interface Value {
        byte[] read() throws IOException;

        /** The row that {@link #read} looks up, if it is known. */
        default Optional<byte[]> row() {
            return Optional.empty();
        }
    }

    /**
     * Whether the value is within the size limit of {@code /v1/kv}. Stores of 0.7.0 refuse a page with a larger value.
     */
    public boolean fitsList() {
        return (valueBytes == UNKNOWN ? storedBytes : valueBytes) <= Limits.VALUE_BYTES_MAX;
    }

    /** The same key with an empty value, which holds no memory. */
    public StoredKey withoutValue() {
        return new StoredKey(name, meta, contentType, lease, valueBytes, storedBytes, () -> NOTHING);
    }

    /** Reads the value, and returns the item. */
    public Item item(String key, long expiresAtMs) throws IOException {
        return new Item(
                key,
                value.read(),
                contentType,
                meta.revision(),
                meta.createRevision(),
                expiresAtMs,
                lease != 0 && expiresAtMs != 0,
                lease);
    }
}
