package dev.ashlar.raft.state;

import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.common.disk.FileTree;
import dev.ashlar.raft.SnapshotFiles;

/**
 * RocksDB database of one state machine: opens, writes, flushes, replaces and closes it. {@link StateDatabase} reads it.
 *
 * <ol>
 *   <li>A call on a closed database would crash the process. Every call is therefore made inside the {@link #guard},
 *       and opening, replacing and closing need exclusive access.
 *   <li>{@link #durability()} tells which entries are written, and which of them would survive a crash.
 *   <li>Damaged data fails the call that reads it and is remembered: {@link #damage()}.
 * </ol>
 *
 * <p>Any thread may read, flush and take snapshots. {@link #open}, {@link #write}, {@link #replace} and {@link #close}
 * are for the state machine, which calls one of them at a time.
 */
final class LiveDatabase {
    private static final Logger LOG = LoggerFactory.getLogger(LiveDatabase.class);

    /** More than RocksDB writes when it opens a database, and less than the log leaves free by default. */
    private static final long OPENING_BYTES = 1 << 20;

    private static final long FLUSH_AGAIN_S = 5;

    private final RocksResources resources;
    private final StateDirectory directory;
    private final StateFormat format;
    private final LongConsumer openedAt;
    private final Compactions compactions;
    private final DatabaseGuard guard = new DatabaseGuard();
    private final OpenViews views = new OpenViews(guard);
    private final Durability durability = new Durability();
    private final WriteOptions writeOptions = new WriteOptions().setDisableWAL(true);
    private final WriteOptions noStallOptions =
            new WriteOptions().setDisableWAL(true).setNoSlowdown(true);
    private final ReadOptions readOptions = new ReadOptions();
    private final ReadOptions coldReadOptions = new ReadOptions().setFillCache(false);
    private final AtomicBoolean flushRequested = new AtomicBoolean();
    private final AtomicLong snapshotNumber = new AtomicLong();

    /** Null when closed. Guarded by {@link #guard}. */
    private RocksDB db;

    /**
     * Random id of the opened database, because each database counts its file names separately. Written inside the
     * {@link #guard}.
     */
    private volatile long origin;

    private volatile String damage = "";

    /**
     * @param openedAt receives the index of a database that was opened or has replaced another, before any reader can
     *     use it
     */
    LiveDatabase(
            RocksResources resources,
            StateDirectory directory,
            StateFormat format,
            LongConsumer openedAt,
            Compactions.Regions regions) {
        this.resources = resources;
        this.directory = directory;
        this.format = format;
        this.openedAt = openedAt;
        this.compactions = new Compactions(this, resources.compactor(), directory.live(), regions);
    }

    // ---- opening and closing

    /**
     * Recovers one complete state after a crash and opens it. If this method or a following step fails, call
     * {@link #abandon}.
     *
     * @throws StateDiskFullException when the disk has too little space to open it; retry later
     */
    void open() throws IOException {
        directory.recover();
        // Each failed attempt would leave files on the full disk.
        if (!hasRoomToOpen()) {
            throw new StateDiskFullException(
                    "less than " + (OPENING_BYTES >> 10) + " KiB of disk space are free, too little to open "
                            + directory.live(),
                    null);
        }
        long stamp = guard.enterAlone();
        try {
            openLocked();
            compactions.start();
        } finally {
            guard.leaveAlone(stamp);
        }
    }

    private void openLocked() throws IOException {
        Path path = directory.live();
        RocksDB opened;
        try {
            opened = RocksDB.open(resources.options(), path.toString());
        } catch (RocksDBException e) {
            throw StateFaults.cannotOpen(path, e);
        }
        try {
            long index = format.adopt(opened, path, writeOptions);
            openedAt.accept(index);
            durability.opened(index);
            db = opened;
            damage = "";
            origin = UUID.randomUUID().getMostSignificantBits();
        } catch (RocksDBException e) {
            opened.close();
            throw StateFaults.cannotOpen(path, e);
        } catch (IOException e) {
            opened.close();
            throw e;
        }
    }

    /** Frees all resources after a failed start of the state machine. */
    void abandon() {
        compactions.stop();
        long stamp = guard.enterAlone();
        try {
            if (db != null) {
                db.close();
                db = null;
            }
            freeOptions();
        } finally {
            guard.leaveAlone(stamp);
        }
    }

    /** Whether the disk has enough space for the files that opening a database writes. */
    boolean hasRoomToOpen() {
        return directory.live().getParent().toFile().getUsableSpace() >= OPENING_BYTES;
    }

    /**
     * Whether {@link #replace} could run without waiting for a flush, checkpoint or long scan. Asks them to end, and to
     * stay out for a while.
     */
    boolean quiet() {
        return guard.quiet();
    }

    /**
     * Replaces the database with a received one and takes ownership of its directory. A crash at any point leaves one
     * of the two.
     */
    void replace(Path received) throws IOException {
        inspect(received);
        directory.stage(received);
        long stamp = guard.enterAlone();
        try {
            views.releaseAll();
            db.close();
            db = null;
            directory.retire();
            directory.promote();
            openLocked();
        } finally {
            guard.leaveAlone(stamp);
        }
    }

    /** Deletes the files of the database that {@link #replace} has replaced, in the background. */
    void removeReplaced() {
        resources.background().execute(() -> {
            try {
                directory.removeOld();
            } catch (IOException e) {
                // The next start or the next installation tries again.
                LOG.warn("cannot delete the replaced state beside {}", directory.live(), e);
            }
        });
    }

    /** Flushes and closes the database. Returns false if it was closed before. */
    boolean close() {
        compactions.stop();
        long stamp = guard.enterAlone();
        try {
            if (db == null) {
                return false;
            }
            try {
                durability.flush(db);
            } catch (RocksDBException e) {
                // The engine replays unflushed entries from the log.
                LOG.warn(
                        "cannot flush {} before closing it, the log has the data: {}",
                        directory.live(),
                        e.getMessage());
            }
            views.releaseAll();
            db.close();
            db = null;
            freeOptions();
            return true;
        } finally {
            guard.leaveAlone(stamp);
        }
    }

    private void freeOptions() {
        writeOptions.close();
        noStallOptions.close();
        readOptions.close();
        coldReadOptions.close();
    }

    /** Opens another database read-only, checks that this version can use it, and returns its applied index. */
    private long inspect(Path path) throws IOException {
        try (RocksDB other = RocksDB.openReadOnly(resources.options(), path.toString())) {
            return format.inspect(other, path);
        } catch (RocksDBException e) {
            throw StateFaults.cannotOpen(path, e);
        }
    }

    /** Throws when the database is about to be closed or replaced: long work inside the guard should then end. */
    void checkNotClosing() throws IOException {
        if (guard.closing()) {
            throw new IOException("the state in " + directory.live() + " is being closed or replaced");
        }
    }

    boolean isClosing() {
        return guard.closing();
    }

    /** Only inside the {@link #guard}. */
    RocksDB opened() throws IOException {
        if (db == null) {
            throw new IOException("the state in " + directory.live() + " is closed");
        }
        return db;
    }

    // ---- writing and durability

    /**
     * Writes a batch that brings the state to an index and contains that index.
     *
     * @param mayWait whether to wait during a write stall of RocksDB
     * @return false when nothing was written because of a write stall
     * @throws RocksDBException when nothing was written; pass it to {@link #fault}
     * @throws IOException when the database is closed
     */
    boolean write(TurnBatch batch, long index, boolean mayWait) throws IOException, RocksDBException {
        long stamp = guard.enter();
        try (WriteBatch nativeBatch = batch.toNative()) {
            opened().write(mayWait ? writeOptions : noStallOptions, nativeBatch);
        } catch (RocksDBException e) {
            if (!mayWait && e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete) {
                return false;
            }
            throw e;
        } finally {
            guard.exit(stamp);
        }
        durability.written(index);
        return true;
    }

    /** Written and durable indexes of this database. */
    Durability durability() {
        return durability;
    }

    /** Flushes in the background. Requests that arrive before the flush begins share it. */
    void requestFlush() {
        if (flushRequested.compareAndSet(false, true)) {
            resources.background().execute(this::flushInBackground);
        }
    }

    private void flushInBackground() {
        flushRequested.set(false);
        long stamp = guard.enterLong();
        try {
            if (db != null && guard.closing()) {
                // A replacement of the database must not wait for this flush. It may still be cancelled, so request the
                // flush again later.
                CompletableFuture.delayedExecutor(FLUSH_AGAIN_S, TimeUnit.SECONDS, resources.background())
                        .execute(this::requestFlush);
            } else if (db != null) {
                durability.flush(db);
            }
        } catch (RocksDBException e) {
            durability.failed(e.getMessage());
            LOG.warn("cannot flush {}: {}", directory.live(), fault("flush", e).getMessage());
        } finally {
            guard.exitLong(stamp);
        }
    }

    /** Creates a snapshot, which the caller must close. Also makes all written data durable. */
    SnapshotFiles snapshot() throws IOException {
        Path path = directory.newSnapshot(snapshotNumber.incrementAndGet());
        try {
            long from = checkpoint(path);
            // Writes continue meanwhile, so only the files themselves show the index that they contain.
            return new CheckpointFiles(inspect(path), from, path, found -> {
                if (from == origin) {
                    damaged(found.getMessage());
                }
            });
        } catch (IOException | RuntimeException e) {
            if (e instanceof StateDamagedException) {
                damaged(e.getMessage());
            }
            FileTree.delete(path);
            throw e;
        }
    }

    private long checkpoint(Path path) throws IOException {
        long stamp = guard.enterLong();
        try {
            checkNotClosing();
            durability.checkpoint(opened(), path);
            return origin;
        } catch (RocksDBException e) {
            throw fault("snapshot", e);
        } finally {
            guard.exitLong(stamp);
        }
    }

    // ---- calls of other classes

    Compactions compactions() {
        return compactions;
    }

    DatabaseGuard guard() {
        return guard;
    }

    /** Only inside the {@link #guard}, which keeps the options from being freed. */
    ReadOptions readOptions() {
        return readOptions;
    }

    /** Like {@link #readOptions}, without filling the cache. */
    ReadOptions coldReadOptions() {
        return coldReadOptions;
    }

    /** Opens a view of the present state. */
    StateView openView() throws IOException {
        return callShort(views::open);
    }

    void checkOpen(StateView view) throws IOException {
        if (!views.isOpen(view)) {
            throw new IOException("the state in " + directory.live() + " was closed or replaced during the read");
        }
    }

    interface Call<T> {
        T on(RocksDB db) throws RocksDBException;
    }

    interface Work {
        void on(RocksDB db) throws IOException, RocksDBException;
    }

    /** Runs a short read while holding the {@link #guard}, which keeps the database from being closed meanwhile. */
    <T> T callShort(Call<T> call) throws IOException {
        long stamp = guard.enter();
        try {
            return call.on(opened());
        } catch (RocksDBException e) {
            throw fault("read", e);
        } finally {
            guard.exit(stamp);
        }
    }

    /** Runs work inside the guard, which must end soon after {@link #isClosing} turns true. */
    void runLong(String what, Work work) throws IOException {
        long stamp = guard.enterLong();
        try {
            checkNotClosing();
            work.on(opened());
        } catch (RocksDBException e) {
            throw fault(what, e);
        } finally {
            guard.exitLong(stamp);
        }
    }

    // ---- faults

    /** Converts the exception of a failed call, and remembers any damage that it reports. */
    IOException fault(String what, RocksDBException e) {
        if (StateFaults.isDamage(e)) {
            damaged(StateFaults.describe(e));
        }
        return StateFaults.fault(what, directory.live(), e);
    }

    private void damaged(String reason) {
        if (damage.isEmpty()) {
            damage = reason;
            LOG.error("the state in {} is damaged: {}", directory.live(), reason);
        }
    }

    /** Damage found in the files since the database was opened, or an empty string. */
    String damage() {
        return damage;
    }
}
