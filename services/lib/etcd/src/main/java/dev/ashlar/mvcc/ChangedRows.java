package dev.ashlar.mvcc;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Hash table of changed rows, numbered in the order of their first change. It holds the arrays that it is given and
 * creates no object for a row, since one deletion changes up to 250,000 rows. Not thread-safe.
 */
final class ChangedRows {
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int ROWS_MIN = 8;

    private static final byte[][] NO_ROWS = {};
    private static final long[] NO_SLOTS = {};

    private final int keptRowsMax;
    private byte[][] keys = NO_ROWS;
    private byte[][] values = NO_ROWS;

    /**
     * Open addressing with linear probing: the hash of a row above its number plus one, or 0. A probe thus reads no other
     * array unless the hash is equal. At most half of the slots are used.
     */
    private long[] slots = NO_SLOTS;

    private int count;
    private long bytes;

    /** @param keptRowsMax capacity above which {@link #clear} releases the arrays */
    ChangedRows(int keptRowsMax) {
        this.keptRowsMax = keptRowsMax;
    }

    int count() {
        return count;
    }

    /** Size of all keys and values. */
    long bytes() {
        return bytes;
    }

    byte[] key(int row) {
        return keys[row];
    }

    /** Null for a deleted row. */
    byte[] value(int row) {
        return values[row];
    }

    /** The number of a row; -1 if it was not changed. */
    int find(byte[] key) {
        return count == 0 ? -1 : (int) slots[slot(key, hash(key))] - 1;
    }

    /** @param value null for a deletion */
    void set(byte[] key, byte[] value) {
        if (count == keys.length) {
            grow();
        }
        int hash = hash(key);
        int slot = slot(key, hash);
        if (slots[slot] == 0) {
            keys[count] = key;
            bytes += key.length;
            slots[slot] = (long) hash << Integer.SIZE | ++count;
        }
        int row = (int) slots[slot] - 1;
        bytes += (value == null ? 0 : value.length) - (values[row] == null ? 0 : values[row].length);
        values[row] = value;
    }

    void clear() {
        if (keys.length > keptRowsMax) {
            keys = NO_ROWS;
            values = NO_ROWS;
            slots = NO_SLOTS;
        } else if (count > 0) {
            Arrays.fill(keys, 0, count, null);
            Arrays.fill(values, 0, count, null);
            Arrays.fill(slots, 0);
        }
        count = 0;
        bytes = 0;
    }

    /** The slot of a key, or the free slot that it would take. Null stands for a key that is known to be new. */
    private int slot(byte[] key, int hash) {
        int mask = slots.length - 1;
        int slot = hash >>> Integer.numberOfLeadingZeros(mask);
        while (slots[slot] != 0
                && !(key != null && hashOf(slots[slot]) == hash && Arrays.equals(keys[(int) slots[slot] - 1], key))) {
            slot = (slot + 1) & mask;
        }
        return slot;
    }

    private static int hashOf(long slot) {
        return (int) (slot >>> Integer.SIZE);
    }

    /** The upper bits of a hash choose its slot, so this reads the old slots and writes the new ones in sequence. */
    private void grow() {
        int capacity = Math.max(ROWS_MIN, 2 * count);
        keys = Arrays.copyOf(keys, capacity);
        values = Arrays.copyOf(values, capacity);
        long[] old = slots;
        slots = new long[2 * capacity];
        for (long used : old) {
            if (used != 0) {
                slots[slot(null, hashOf(used))] = used;
            }
        }
    }

    /**
     * Hashes with a large multiplier. Row keys contain binary numbers, many of which collide under the small multiplier
     * of the JDK's hash.
     */
    private static int hash(byte[] key) {
        long hash = key.length;
        int at = 0;
        for (; at + Long.BYTES <= key.length; at += Long.BYTES) {
            hash = (hash + (long) LONG.get(key, at)) * MULTIPLIER;
            hash ^= hash >>> Integer.SIZE;
        }
        for (; at < key.length; at++) {
            hash = (hash + key[at]) * MULTIPLIER;
        }
        return (int) ((hash * MULTIPLIER) >>> Integer.SIZE);
    }
}
