package dev.ashlar.cli.migrate;

import java.util.Arrays;

/**
 * Chooses the {@code limit} and the {@code range_end} of the next range request, which together bound its cost for
 * etcd. Not thread-safe.
 *
 * <ul>
 *   <li>etcd limits a response only by its number of keys, and builds all of it in memory. Earlier pages do not
 *       predict the size of the next values, so the limit never exceeds {@link #KEYS_MAX}.
 *   <li>etcd counts all keys of a range, whatever the limit. Small pages over all remaining keys would be quadratic
 *       work, so the range covers only keys that share a prefix with the last key read, such as {@code /pods/}.
 * </ul>
 */
final class PageBounds {
    /**
     * Maximum number of keys per range request to etcd. At etcd's default limit of 1.5 MiB per value, this bounds a
     * response to 192 MiB.
     */
    static final int KEYS_MAX = 128;

    private static final long BYTES_GOAL = 4 << 20;
    private static final long COUNTED_GOAL = 4_096;

    private int keys = 8;
    private int prefixLength;

    int limit() {
        return keys;
    }

    /**
     * Returns the {@code range_end} for reading etcd's next page of keys: the end of the keys that share their first
     * {@link #prefixLength} bytes with {@code last}, the last key read. For the prefix "/pods/", that is "/pods0". A
     * limit alone would be slow, since etcd counts all keys in the range, even beyond the limit.
     */
    byte[] end(byte[] last) {
        prefixLength = Math.min(prefixLength, last.length);
        for (int length = prefixLength; length > 0; length--) {
            if (last[length - 1] != (byte) 0xff) {
                byte[] end = Arrays.copyOf(last, length);
                end[length - 1]++;
                return end;
            }
        }
        return new byte[] {0};
    }

    /**
     * Tunes the next range request after a response that reached its key limit. Adjusts the number of keys requested so
     * that a response comes to about 4 MiB. Narrows the key range if it held more than {@link #COUNTED_GOAL} keys,
     * since etcd spends time counting every key in the range, even beyond the limit.
     */
    void wasFull(long bytes, long counted) {
        keys = Math.clamp(BYTES_GOAL * keys / Math.max(1, bytes), 1, Math.min(2 * keys, KEYS_MAX));
        if (counted > COUNTED_GOAL) {
            prefixLength++;
        }
    }

    /**
     * Shortens by one byte the key prefix to which range requests are confined. Called when all keys with that prefix
     * have been read, so that the scan can reach the keys after them. Returns false if the prefix was already empty,
     * which means that all of etcd's keys have been read.
     */
    boolean widen() {
        boolean hadEnd = prefixLength > 0;
        prefixLength = Math.max(0, prefixLength - 1);
        return hadEnd;
    }

    /**
     * Lowers the key limit after a range request to etcd timed out or its response was too large, so that the retry
     * gets a smaller response. Returns false if the limit was already one.
     */
    boolean shrink() {
        boolean wasLarger = keys > 1;
        keys = Math.max(1, keys / 8);
        return wasLarger;
    }
}
