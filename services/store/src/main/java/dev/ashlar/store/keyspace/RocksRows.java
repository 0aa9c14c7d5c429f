package dev.ashlar.store.keyspace;

import java.io.IOException;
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

    private record CurrentValue(RocksIterator iterator) implements Value {
        @Override
        public byte[] bytes() {
            return iterator.value();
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
            Value value = new CurrentValue(iterator);
            long rows = 0;
            byte[] end = isForward ? high : low;
            for (; iterator.isValid(); rows++) {
                byte[] key = iterator.key();
                if (!visitor.visit(key, value, tombstones)) {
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
