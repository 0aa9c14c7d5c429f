package dev.ashlar.store.keyspace;

import java.io.IOException;
import java.util.Arrays;
import java.util.function.LongSupplier;

import org.rocksdb.RocksIterator;

import dev.ashlar.mvcc.Table;
import dev.ashlar.raft.state.RocksStateMachine.Walk;
import dev.ashlar.raft.state.StateDatabase;

/**
 * Table over a RocksDB database, which has the ranges compacted where its scans meet many tombstones. Subclasses decide which
 * moment a read sees.
 */
abstract class RocksRows implements Table {
    final StateDatabase database;

    /** Receiver of rows, which may ask how many tombstones its scan has skipped so far. */
    interface CountingVisitor {
        boolean visit(byte[] key, Value value, LongSupplier tombstones) throws IOException;
    }

    /** The row at an iterator. A long scan of short rows reads them through a buffer, since JNI is slow to create arrays. */
    static final class CurrentRow implements Value {
        private static final int UNBUFFERED_ROWS = 16;
        private static final int BUFFER_BYTES = 1_280;

        private final RocksIterator iterator;
        private long keys;
        /** Null during the first rows, and after a row that did not fit. */
        private byte[] buffer;

        CurrentRow(RocksIterator iterator) {
            this.iterator = iterator;
        }

        byte[] key() {
            if (keys++ == UNBUFFERED_ROWS) {
                buffer = new byte[BUFFER_BYTES];
            }
            byte[] key = buffer == null ? null : buffered(iterator.key(buffer));
            return key == null ? iterator.key() : key;
        }

        @Override
        public byte[] bytes() {
            byte[] value = buffer == null ? null : buffered(iterator.value(buffer));
            return value == null ? iterator.value() : value;
        }

        private byte[] buffered(int length) {
            if (length > BUFFER_BYTES) {
                buffer = null;
                return null;
            }
            return Arrays.copyOf(buffer, length);
        }

        @Override
        public int copyTo(byte[] into, int offset, int length) {
            return iterator.value(into, offset, length);
        }
    }

    RocksRows(StateDatabase database) {
        this.database = database;
    }

    /** Runs a walk with an iterator that has the given bounds. */
    abstract void walk(byte[] low, byte[] high, Walk<?> walk) throws IOException;

    @Override
    public void scan(byte[] low, byte[] high, Visitor visitor) throws IOException {
        visit(low, high, true, (key, value, tombstones) -> visitor.visit(key, value.bytes()));
    }

    @Override
    public void scanBackward(byte[] low, byte[] high, Visitor visitor) throws IOException {
        visit(low, high, false, (key, value, tombstones) -> visitor.visit(key, value.bytes()));
    }

    /** Returns the number of skipped tombstones. Takes no step after the last wanted row, because that step may skip many. */
    final long visit(byte[] low, byte[] high, boolean isForward, CountingVisitor visitor) throws IOException {
        long[] skipped = new long[1];
        walk(low, high, iterator -> {
            LongSupplier tombstones = database.countTombstones();
            if (isForward) {
                iterator.seekToFirst();
            } else {
                iterator.seekToLast();
            }
            CurrentRow row = new CurrentRow(iterator);
            long rows = 0;
            byte[] end = isForward ? high : low;
            for (; iterator.isValid(); rows++) {
                byte[] key = row.key();
                if (!visitor.visit(key, row, tombstones)) {
                    end = key;
                    break;
                }
                if (isForward) {
                    iterator.next();
                } else {
                    iterator.prev();
                }
            }
            skipped[0] = tombstones.getAsLong();
            database.compactions().scanned(isForward ? low : end, isForward ? end : high, rows, skipped[0]);
            return true;
        });
        return skipped[0];
    }
}
