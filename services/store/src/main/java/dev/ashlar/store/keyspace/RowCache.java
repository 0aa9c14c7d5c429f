package dev.ashlar.store.keyspace;

import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

import dev.ashlar.mvcc.RowKeys;
import dev.ashlar.mvcc.Versions;

/**
 * Cache of the short rows that commands have read lately, so that overwriting a key costs no read. The newest version of a key
 * is kept without the copy of its value.
 *
 * <p>The cache is set-associative, like that of a processor. A key may take any of the {@value #WAYS} places of two
 * sets. When all of them are taken, it evicts one of the other keys, in turn. With the choice of two sets, three
 * quarters of the table are full before that happens often (Azar et al., "Balanced Allocations", SIAM Journal on
 * Computing 29, 1999). The keys of a set are bytes in one array, which is created with the set's first key. So a cached
 * key leaves nothing for the garbage collector to copy, and a store without keys needs no memory for them. The cache
 * holds at most 65,536 keys, in 12 MiB whatever the number of shards.
 *
 * <p>The engine thread and the apply thread may use the cache at the same time, for different states.
 */
public final class RowCache {
    static final int WAYS = 4;
    private static final int SETS = 1 << 14;
    /** Bytes for one row: the lengths of its key and its value, then both. */
    private static final int PLACE_BYTES = 176;

    private static final int LENGTHS_BYTES = 2;

    /** In place of the length of a value: the row does not exist. */
    private static final int ABSENT = 254;

    /** In place of the length of a value: the row has become too long. */
    private static final int UNKNOWN = 255;

    private final AtomicInteger states = new AtomicInteger();
    /** State and hash of the key at each place, so that most searches compare no other key; 0 for a free place. */
    private final long[] tags = new long[SETS * WAYS];

    /** Keys of each set; null when the set has none. */
    private final byte[][] keys = new byte[SETS][];

    private int nextEviction;

    /**
     * Returns a new number for a database. A database that is replaced gets another number, so that no key of the old
     * one is found. Any thread may call this.
     */
    int newState() {
        return states.incrementAndGet();
    }

    /** Memory that the cached rows take. */
    public synchronized long bytes() {
        return Arrays.stream(keys).filter(Objects::nonNull).count() * WAYS * PLACE_BYTES;
    }

    /** Returns a row of a state, which is empty if it does not exist; null when that is not cached. */
    @SuppressWarnings("NullableOptional") // Three outcomes, on the path of every write.
    synchronized Optional<byte[]> get(int state, byte[] key) {
        int place = isCacheable(key) ? find(tag(state, key), key) : -1;
        if (place < 0) {
            return null;
        }
        byte[] set = keys[place / WAYS];
        int at = place % WAYS * PLACE_BYTES;
        int length = Byte.toUnsignedInt(set[at + 1]);
        int from = at + LENGTHS_BYTES + key.length;
        return switch (length) {
            case UNKNOWN -> null;
            case ABSENT -> Optional.empty();
            default -> Optional.of(Arrays.copyOfRange(set, from, from + length));
        };
    }

    /** Caches a row that was read from the database. */
    synchronized void read(int state, byte[] key, Optional<byte[]> row) {
        if (isCacheable(key)) {
            long tag = tag(state, key);
            int place = find(tag, key);
            if (place < 0) {
                place = place(tag);
                tags[place] = tag;
            }
            write(place, key, row);
        }
    }

    /** Must be called with every change of a row. Rows that nobody has read are not cached. */
    void changed(int state, byte[] key, Optional<byte[]> row) {
        if (!isCacheable(key)) {
            return;
        }
        long tag = tag(state, key);
        // Most changed rows are not cached. A miss needs no lock: another thread can evict this key, but never add it.
        if (find(tag, key) >= 0) {
            replace(tag, key, row);
        }
    }

    /**
     * Removes a state's rows from {@code low} (inclusive) to {@code high} (exclusive), and frees the sets that are empty then.
     * No other row moves, since {@link #changed} searches without the lock.
     */
    synchronized void forget(int state, byte[] low, byte[] high) {
        for (int set = 0; set < SETS; set++) {
            if (keys[set] == null) {
                continue;
            }
            for (int place = set * WAYS; place < (set + 1) * WAYS; place++) {
                if (tags[place] >>> Integer.SIZE == state
                        && compare(keys[set], place, low) >= 0
                        && compare(keys[set], place, high) < 0) {
                    tags[place] = 0;
                }
            }
            if (taken(set * WAYS) == 0) {
                keys[set] = null;
            }
        }
    }

    /** Changes and older versions are rarely read twice, and each lookup here is likely to miss the processor's cache. */
    private static boolean isCacheable(byte[] key) {
        return LENGTHS_BYTES + key.length <= PLACE_BYTES && !RowKeys.isChange(key) && !RowKeys.isOlder(key);
    }

    private synchronized void replace(long tag, byte[] key, Optional<byte[]> row) {
        int place = find(tag, key);
        if (place >= 0) {
            write(place, key, row);
        }
    }

    private void write(int place, byte[] key, Optional<byte[]> row) {
        if (keys[place / WAYS] == null) {
            keys[place / WAYS] = new byte[WAYS * PLACE_BYTES];
        }
        byte[] set = keys[place / WAYS];
        int at = place % WAYS * PLACE_BYTES;
        set[at] = (byte) key.length;
        System.arraycopy(key, 0, set, at + LENGTHS_BYTES, key.length);
        int length = row.map(bytes -> RowKeys.isNewest(key) ? Versions.bytesWithoutValue(bytes) : bytes.length)
                .orElse(0);
        boolean fits = LENGTHS_BYTES + key.length + length <= PLACE_BYTES;
        set[at + 1] = (byte) (row.isEmpty() ? ABSENT : fits ? length : UNKNOWN);
        if (row.isPresent() && fits) {
            System.arraycopy(row.get(), 0, set, at + LENGTHS_BYTES + key.length, length);
        }
    }

    private int find(long tag, byte[] row) {
        int place = find(oneSet(tag), tag, row);
        return place < 0 ? find(otherSet(tag), tag, row) : place;
    }

    private int find(int set, long tag, byte[] row) {
        for (int place = set; place < set + WAYS; place++) {
            if (tags[place] == tag && isKey(place, row)) {
                return place;
            }
        }
        return -1;
    }

    private boolean isKey(int place, byte[] row) {
        // Without the lock, another thread may have evicted the key and freed its set.
        byte[] set = keys[place / WAYS];
        return set != null && compare(set, place, row) == 0;
    }

    /** Compares the key at a place with another. */
    private static int compare(byte[] set, int place, byte[] row) {
        int at = place % WAYS * PLACE_BYTES;
        int from = at + LENGTHS_BYTES;
        return Arrays.compareUnsigned(set, from, from + Byte.toUnsignedInt(set[at]), row, 0, row.length);
    }

    /** Returns the place for a new key: a free one, or that of the key to evict. */
    private int place(long tag) {
        int one = oneSet(tag);
        int other = otherSet(tag);
        int taken = taken(one);
        int otherTaken = taken(other);
        if (taken < WAYS || otherTaken < WAYS) {
            int place = taken <= otherTaken ? one : other;
            while (tags[place] != 0) {
                place++;
            }
            return place;
        }
        nextEviction = (nextEviction + 1) % (2 * WAYS);
        return nextEviction < WAYS ? one + nextEviction : other + nextEviction - WAYS;
    }

    /** Number of taken places in a set. */
    private int taken(int set) {
        int taken = 0;
        for (int place = set; place < set + WAYS; place++) {
            taken += tags[place] == 0 ? 0 : 1;
        }
        return taken;
    }

    private static long tag(int state, byte[] row) {
        return (long) state << Integer.SIZE | Integer.toUnsignedLong(Arrays.hashCode(row));
    }

    private static int oneSet(long tag) {
        return set((int) tag * 0x9E3779B9);
    }

    /**
     * Chooses a set by other bits of the hash than {@link #oneSet}, so that keys that share one set rarely share both.
     */
    private static int otherSet(long tag) {
        int hash = (int) tag;
        return set((hash ^ hash >>> 15) * 0x85EBCA6B);
    }

    /** Returns the first place of the set that the upper bits choose. */
    private static int set(int hash) {
        return (hash >>> Integer.SIZE - Integer.numberOfTrailingZeros(SETS)) * WAYS;
    }
}
