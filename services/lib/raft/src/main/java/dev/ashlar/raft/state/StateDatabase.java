package dev.ashlar.raft.state;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Reads of the database of one state machine: rows, scans and views. Any thread. A read fails with an {@link IOException} when the
 * {@link LiveDatabase} is closed or damaged.
 */
public final class StateDatabase {
    private final LiveDatabase live;
    private final DatabaseGuard guard;

    StateDatabase(LiveDatabase live) {
        this.live = live;
        this.guard = live.guard();
    }

    /** The value of a key, null when it does not exist. */
    public byte[] get(byte[] key) throws IOException {
        long stamp = guard.enter();
        try {
            return live.opened().get(live.readOptions(), key);
        } catch (RocksDBException e) {
            throw live.fault("read", e);
        } finally {
            guard.exit(stamp);
        }
    }

    /**
     * Copies the beginning of a value into {@code into}. Returns the length of the whole value in bytes, -1 when the
     * key does not exist.
     */
    public int getBeginning(byte[] key, byte[] into) throws IOException {
        long stamp = guard.enter();
        try {
            return live.opened().get(live.readOptions(), key, into);
        } catch (RocksDBException e) {
            throw live.fault("read", e);
        } finally {
            guard.exit(stamp);
        }
    }

    /** The value of a key in a view, null when it does not exist. */
    public byte[] get(StateView view, byte[] key) throws IOException {
        long stamp = guard.enter();
        try {
            live.checkOpen(view);
            return live.opened().get(view.keyOptions(), key);
        } catch (RocksDBException e) {
            throw live.fault("read", e);
        } finally {
            guard.exit(stamp);
        }
    }

    /**
     * Reads rows of a view, for a reader of all data, whose data blocks must not evict the cache. Without filling the cache,
     * RocksDB would also read a file's index and filter again for each call. So a call that has read either is repeated with
     * the cache.
     *
     * @return the values in the order of the keys; null for a key that does not exist
     */
    public List<byte[]> getCold(StateView view, List<byte[]> keys) throws IOException {
        long stamp = guard.enter();
        try {
            live.checkOpen(view);
            PerfContext counters = countersOfThread();
            long before = metadataReads(counters);
            List<byte[]> values = live.opened().multiGetAsList(view.scanOptions(), keys);
            boolean hadMetadata = metadataReads(counters) == before;
            List<byte[]> checked =
                    new ArrayList<>(hadMetadata ? values : live.opened().multiGetAsList(view.keyOptions(), keys));
            for (int i = 0; i < checked.size(); i++) {
                // RocksDB's Java API returns null for a row of a batch that it cannot read. A single lookup throws.
                if (checked.get(i) == null) {
                    checked.set(i, live.opened().get(view.scanOptions(), keys.get(i)));
                }
            }
            return checked;
        } catch (RocksDBException e) {
            throw live.fault("read", e);
        } finally {
            guard.exit(stamp);
        }
    }

    private static long metadataReads(PerfContext counters) {
        return counters.getIndexBlockReadCount() + counters.getFilterBlockReadCount();
    }

    /** Like {@link #getBeginning(byte[], byte[])}, in a view. */
    int getBeginning(StateView view, byte[] key, byte[] into) throws IOException {
        return getBeginning(view, key, into, 0, into.length);
    }

    /** Like {@link #getBeginning(byte[], byte[])}, in a view and into a part of the array. */
    public int getBeginning(StateView view, byte[] key, byte[] into, int offset, int length) throws IOException {
        long stamp = guard.enter();
        try {
            live.checkOpen(view);
            return live.opened().get(view.keyOptions(), key, 0, key.length, into, offset, length);
        } catch (RocksDBException e) {
            throw live.fault("read", e);
        } finally {
            guard.exit(stamp);
        }
    }

    /** Size of the files that hold the flushed data. */
    public long fileBytes() throws IOException {
        return live.callShort(Compactions::fileBytes);
    }

    /** Scans the written data. */
    public <T> T walk(RocksStateMachine.Walk<T> walk) throws IOException {
        return walkLong(() -> walkInside(live.readOptions(), walk));
    }

    /**
     * Scans the rows from {@code low} (inclusive) to {@code high} (exclusive). The bound of the iterator also stops it
     * among deleted rows, each of which costs as much to skip as an existing one.
     */
    public <T> T walk(byte[] low, byte[] high, boolean cached, RocksStateMachine.Walk<T> walk) throws IOException {
        return walkLong(() -> walkRange(low, high, options -> options.setFillCache(cached), walk));
    }

    /** Scans a range for the state machine itself, without filling the cache. Never refused. */
    public <T> T walkCold(byte[] low, byte[] high, RocksStateMachine.Walk<T> walk) throws IOException {
        long stamp = guard.enter();
        try {
            return walkRange(low, high, options -> options.setFillCache(false), walk);
        } finally {
            guard.exit(stamp);
        }
    }

    /** Scans the data for the state machine itself, without filling the cache. Never refused. */
    <T> T walkCold(RocksStateMachine.Walk<T> walk) throws IOException {
        long stamp = guard.enter();
        try {
            return walkInside(live.coldReadOptions(), walk);
        } finally {
            guard.exit(stamp);
        }
    }

    /**
     * Scans a range for an event loop. The iterator ends early when one of its steps has skipped {@code skippedMax} tombstones and
     * rows below them.
     *
     * @return false if the iterator ended early
     */
    public boolean walkBounded(byte[] low, byte[] high, long skippedMax, RocksStateMachine.Walk<?> walk)
            throws IOException {
        return walkLong(() -> walkSkipping(low, high, skippedMax, walk));
    }

    /** As {@link #walkBounded}, for the state machine itself. Never refused. */
    public boolean walkBoundedInTurn(byte[] low, byte[] high, long skippedMax, RocksStateMachine.Walk<?> walk)
            throws IOException {
        long stamp = guard.enter();
        try {
            return walkSkipping(low, high, skippedMax, walk);
        } finally {
            guard.exit(stamp);
        }
    }

    private boolean walkSkipping(byte[] low, byte[] high, long skippedMax, RocksStateMachine.Walk<?> walk)
            throws IOException {
        try {
            var unused = walkRange(low, high, options -> options.setMaxSkippableInternalKeys(skippedMax), walk);
            return true;
        } catch (IOException e) {
            if (e.getCause() instanceof RocksDBException cause && StateFaults.isIncomplete(cause)) {
                return false;
            }
            throw e;
        }
    }

    /** Counter of the tombstones that this thread skips from now on. Only a walk may call this. */
    public LongSupplier countTombstones() throws IOException {
        PerfContext counters = countersOfThread();
        long before = counters.getInternalDeleteSkippedCount();
        return () -> counters.getInternalDeleteSkippedCount() - before;
    }

    /** RocksDB's counters of this thread's reads. The caller must be inside the guard. */
    private PerfContext countersOfThread() throws IOException {
        live.opened().setPerfLevel(PerfLevel.ENABLE_COUNT);
        return live.opened().getPerfContext();
    }

    /** A number that each write raises. A database that replaces this one has other numbers. */
    public long sequence() throws IOException {
        return live.callShort(RocksDB::getLatestSequenceNumber);
    }

    private interface Inside<T> {
        T run() throws IOException;
    }

    private <T> T walkLong(Inside<T> walk) throws IOException {
        long stamp = guard.enterLong();
        try {
            checkNotClosing();
            return walk.run();
        } finally {
            guard.exitLong(stamp);
        }
    }

    private <T> T walkRange(byte[] low, byte[] high, UnaryOperator<ReadOptions> how, RocksStateMachine.Walk<T> walk)
            throws IOException {
        try (Slice from = new Slice(low);
                Slice to = new Slice(high);
                ReadOptions options =
                        new ReadOptions().setIterateLowerBound(from).setIterateUpperBound(to)) {
            return walkInside(how.apply(options), walk);
        }
    }

    private <T> T walkInside(ReadOptions options, RocksStateMachine.Walk<T> walk) throws IOException {
        try (RocksIterator iterator = live.opened().newIterator(options)) {
            T result = walk.walk(iterator);
            iterator.status();
            return result;
        } catch (RocksDBException e) {
            throw live.fault("read", e);
        }
    }

    /** Opens a view of the present state. */
    public StateView openView() throws IOException {
        return live.openView();
    }

    /** Scans a view. Fails if the database was closed or replaced after the view was opened. */
    <T> T walk(StateView view, RocksStateMachine.Walk<T> walk) throws IOException {
        return walkLong(() -> {
            live.checkOpen(view);
            return walkInside(view.scanOptions(), walk);
        });
    }

    /** Like {@link #walk(byte[], byte[], boolean, RocksStateMachine.Walk)}, in a view. */
    public <T> T walk(StateView view, byte[] low, byte[] high, boolean cached, RocksStateMachine.Walk<T> walk)
            throws IOException {
        return walkLong(() -> {
            live.checkOpen(view);
            return walkRange(
                    low, high, options -> options.setSnapshot(view.snapshot()).setFillCache(cached), walk);
        });
    }

    /**
     * Calculates the checksum of a view in parts, so that closing or replacing the state need not wait for it.
     *
     * @param pace receives the number of bytes after each part, and may wait in order to limit the rate
     * @param rowKeys receives the key of each row
     */
    public StateChecksum checksum(StateView view, LongConsumer pace, Consumer<byte[]> rowKeys) throws IOException {
        ChecksumWalk progress = new ChecksumWalk(StateFormat.APPLIED, rowKeys);
        while (!progress.finished()) {
            pace.accept(walk(view, progress::part));
        }
        return progress.result();
    }

    /** Throws when the database is about to be closed or replaced: a long scan should then end. */
    public void checkNotClosing() throws IOException {
        live.checkNotClosing();
    }

    public Compactions compactions() {
        return live.compactions();
    }

    /** Damage found in the files since the database was opened, or an empty string. */
    public String damage() {
        return live.damage();
    }
}
