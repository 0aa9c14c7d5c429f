package dev.ashlar.raft.state;

import java.util.function.Consumer;

import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.Snapshot;

/**
 * Consistent view of a state, for scans that take long or run in parts. Threads may read it together, but not during
 * {@link #close}. The view ends when it is closed,
 * and when the state is closed or replaced by a snapshot; later scans fail.
 */
public final class StateView implements AutoCloseable {
    private final RocksDB db;
    private final Snapshot snapshot;
    private final ReadOptions scanOptions;
    private final ReadOptions keyOptions;
    private final Consumer<StateView> close;

    StateView(RocksDB db, Snapshot snapshot, Consumer<StateView> close) {
        this.db = db;
        this.snapshot = snapshot;
        this.scanOptions = new ReadOptions().setSnapshot(snapshot).setFillCache(false);
        this.keyOptions = new ReadOptions().setSnapshot(snapshot);
        this.close = close;
    }

    /** Identity of the opened database. Views from before and after the installation of a snapshot have different ones. */
    public Object origin() {
        return db;
    }

    Snapshot snapshot() {
        return snapshot;
    }

    /** Options for a scan of much data, which leaves the cache to other readers. */
    ReadOptions scanOptions() {
        return scanOptions;
    }

    /** Options for single keys. They fill the cache: otherwise each key would read a file's index and filter again. */
    ReadOptions keyOptions() {
        return keyOptions;
    }

    /** Releases the native resources. Called once, by the state machine, inside its guard. */
    void release() {
        scanOptions.close();
        keyOptions.close();
        db.releaseSnapshot(snapshot);
    }

    @Override
    public void close() {
        close.accept(this);
    }
}
