package dev.ashlar.raft.state;

import java.util.Arrays;
import java.util.function.Consumer;

import org.rocksdb.RocksIterator;

/** Calculates the checksum of a state in parts. Not thread-safe. */
final class ChecksumWalk {
    private static final int PART_BYTES = 1 << 20;

    private final byte[] appliedRow;
    private final Consumer<byte[]> rowKeys;
    private long hash;
    private long entries;
    private long index;
    private byte[] next = {};
    private boolean finished;

    ChecksumWalk(byte[] appliedRow, Consumer<byte[]> rowKeys) {
        this.rowKeys = rowKeys;
        this.appliedRow = appliedRow;
    }

    boolean finished() {
        return finished;
    }

    StateChecksum result() {
        return new StateChecksum(hash, index, entries);
    }

    /** Reads about 1 MiB and returns the number of bytes read. */
    long part(RocksIterator iterator) {
        long bytes = 0;
        iterator.seek(next);
        while (iterator.isValid() && bytes < PART_BYTES) {
            byte[] key = iterator.key();
            byte[] value = iterator.value();
            bytes += key.length + value.length;
            take(key, value);
            iterator.next();
        }
        finished = !iterator.isValid();
        next = finished ? next : iterator.key();
        return bytes;
    }

    /** Excludes the rows of the base class, because the applied index also changes when no row of the subclass does. */
    private void take(byte[] key, byte[] value) {
        if (key[0] == appliedRow[0]) {
            if (Arrays.equals(key, appliedRow)) {
                index = Numbers.fromBytes(value);
            }
            return;
        }
        hash = Hash64.of(Hash64.of(hash, key, 0, key.length), value, 0, value.length);
        entries++;
        rowKeys.accept(key);
    }
}
