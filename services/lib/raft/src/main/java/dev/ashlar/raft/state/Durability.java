package dev.ashlar.raft.state;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Tracks which entries of the Raft log are written to a database, and which of them are durable. RocksDB's own log is
 * disabled, so only a flush of the memtables makes data durable, and the Raft log must keep the rest (S1).
 *
 * <p>An index counts as durable only if it was written before the flush began. The flushed memtables contain everything
 * up to it, but may or may not contain later writes.
 *
 * <p>Any thread. Methods with a database parameter must be called inside the guard, {@link #opened} with exclusive
 * access.
 */
final class Durability {
    private final AtomicLong durable = new AtomicLong();
    private volatile long written;
    private volatile String fault = "";

    /** Called when a database was opened or has replaced another: its content is on the disk. */
    void opened(long index) {
        written = index;
        durable.set(index);
    }

    /** Called when everything up to an index is in the memtables. One thread at a time. */
    void written(long index) {
        written = index;
    }

    /** The last entry whose effects were written. */
    long writtenIndex() {
        return written;
    }

    /** The last entry that survives a crash: as of the last flush, or of the opening. */
    long durableIndex() {
        return durable.get();
    }

    /** Why the last flush failed, or an empty string. */
    String fault() {
        return fault;
    }

    /** Records a failed flush. */
    void failed(String reason) {
        fault = reason;
    }

    /** Flushes the memtables and waits for the end. */
    void flush(RocksDB db) throws RocksDBException {
        long index = written;
        try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
            db.flush(options);
        }
        durable.accumulateAndGet(index, Math::max);
        fault = "";
    }

    /** Copies the database with hard links, into a directory that must not exist yet. */
    void checkpoint(RocksDB db, Path path) throws RocksDBException {
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            long index = written;
            // Flushes the memtables first, so no written data is missing.
            checkpoint.createCheckpoint(path.toString());
            durable.accumulateAndGet(index, Math::max);
        }
    }
}
