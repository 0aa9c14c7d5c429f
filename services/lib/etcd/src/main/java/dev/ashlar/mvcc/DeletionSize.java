package dev.ashlar.mvcc;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.KeyVersion;

/** The rows that deleting keys writes, all of which are in memory until their log entry is written. Not thread-safe. */
public final class DeletionSize {
    /**
     * The deletions of one command may take the heap divided by this number. The leader checks that limit before it
     * proposes the command. Release 0.2.0 holds each row three times, so it cannot apply more either. Applying never
     * checks the limit: results must not depend on the heap of a replica.
     */
    private static final int HEAP_SHARE = 3;

    /**
     * Rows that contain a deleted key: its change, the deletion of its newest version's row, and two older versions.
     */
    private static final int ROWS_PER_KEY = 4;

    /** Bytes that the rows of one deleted key take in addition to the copies of the key. */
    private static final int OTHER_BYTES = 128;

    private int keys;
    private long bytes;

    /** The limit for {@link #bytes} in this process. */
    public static long bytesMax() {
        return Runtime.getRuntime().maxMemory() / HEAP_SHARE;
    }

    void add(ByteString key, KeyVersion version) {
        add(key, version.getLease() != 0 || version.getExpiresAtMs() != 0);
    }

    /** @param expires whether the key has a further row for its lease or its ttl */
    void add(ByteString key, boolean expires) {
        keys++;
        bytes +=
                OTHER_BYTES + (long) key.size() * (expires ? ROWS_PER_KEY + 1 : ROWS_PER_KEY) + 2L * RowKeys.zeros(key);
    }

    public int keys() {
        return keys;
    }

    public long bytes() {
        return bytes;
    }
}
