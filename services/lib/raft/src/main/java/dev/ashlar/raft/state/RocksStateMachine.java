package dev.ashlar.raft.state;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.raft.Command;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.SnapshotFiles;
import dev.ashlar.raft.StateMachine;

/**
 * Base class for state machines on a RocksDB database.
 *
 * <ol>
 *   <li>{@link #applyEntry} collects the effects of a turn. {@link #endOfTurn} writes them in one batch, together with
 *       the index of the last entry, and then reports the outcomes. The database thus always contains complete entries
 *       (S1, S3).
 *   <li>RocksDB's own log is disabled. After a crash the database is at the state of its last flush,
 *       {@link #durableIndex()} or later, and the engine replays the Raft log from {@link #appliedIndex()}.
 *   <li>All data is in the default column family. The first byte of a key is its type: {@code 'm'} belongs to this
 *       class ({@link StateFormat}), every other byte to the subclass.
 *   <li>Readers on any thread may meet a database that is being closed, or replaced by a snapshot.
 *       {@link LiveDatabase} makes them wait or fail, because a native call on a closed database would crash the
 *       process.
 *   <li>Damaged data, for example a block with a wrong checksum, fails the call that reads it and is remembered:
 *       {@link #fileDamage()}.
 * </ol>
 *
 * <p>Threads: see {@link StateMachine}. A subclass may read written data, and open and scan views, on any thread.
 * Everything else belongs to the thread that owns the state.
 */
public abstract class RocksStateMachine implements StateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(RocksStateMachine.class);

    /**
     * Size from which a turn is written in parts, each at the end of an entry. Bounds the memory during a long replay.
     */
    private static final int TURN_BYTES_MAX = 4 << 20;

    private final LiveDatabase live;
    private final StateDatabase database;
    private final TurnBatch batch = new TurnBatch();
    private final Map<ByteKey, Optional<byte[]>> turnValues = new HashMap<>();
    private final Outcomes outcomes = new Outcomes();

    private volatile long applied;

    /** Receives a view of the state directly after the entry that is being applied; null for none. */
    private Consumer<StateView> viewer;

    /**
     * @param directory directory of this database alone; its siblings {@code NAME.incoming}, {@code NAME.old} and
     *     {@code snapshots-NAME} belong to the database, too
     * @param formatVersion version of the subclass's data, from 1; a database with a higher version is refused
     */
    protected RocksStateMachine(RocksResources resources, Path directory, int formatVersion) {
        this(resources, directory, formatVersion, formatVersion);
    }

    /** For a subclass whose states begin with one version, and get a newer one by {@link #raiseFormat}. */
    protected RocksStateMachine(RocksResources resources, Path directory, int firstVersion, int newestVersion) {
        this.live = new LiveDatabase(
                resources,
                new StateDirectory(directory),
                new StateFormat(firstVersion, newestVersion),
                index -> applied = index,
                this::regions);
        this.database = new StateDatabase(live);
    }

    // ---- implemented by the subclass

    /** Loads the in-memory data of the subclass from a database that was just opened or replaced. */
    protected abstract void load() throws IOException;

    /**
     * Applies one entry: reads rows, adds effects to {@link #batch()} (or with {@link #put}), and calls
     * {@link #tellAfterWrite} once for each command with an origin.
     */
    protected abstract void applyEntry(LogEntry entry) throws IOException;

    /** Called before each attempt to write the turn: the last chance to add to the batch, for example counters. */
    protected abstract void beforeWrite();

    /**
     * Called after the turn was written: readers may now see the changes. The outcomes are reported after this call.
     */
    protected abstract void afterWrite();

    /**
     * Divides the written rows for compactions. Rows outside of all regions are left to RocksDB's own compactions. Any thread.
     *
     * @return regions in the order of their rows
     */
    protected List<Region> regions() throws IOException {
        return List.of(Region.ALL);
    }

    // ---- called by the subclass

    /** Opens the database. Must be called once, at the end of the subclass's constructor. */
    protected final void open() throws IOException {
        try {
            live.open();
            load();
            afterWrite();
        } catch (IOException | RuntimeException e) {
            live.abandon();
            throw e;
        }
    }

    /** Writes a newer version with this turn. Programs that do not read it refuse the state, and its snapshots. */
    protected final void raiseFormat(int version) {
        batch.put(StateFormat.FORMAT, Numbers.toBytes(version));
    }

    /** The batch with the effects of this turn. */
    protected final TurnBatch batch() {
        return batch;
    }

    /** Writes a key. {@link #read} sees the new value in this turn. */
    protected final void put(byte[] key, byte[] value) {
        batch.put(key, value);
        turnValues.put(new ByteKey(key), Optional.of(value));
    }

    /** Deletes a key. {@link #read} sees the deletion in this turn. */
    protected final void delete(byte[] key) {
        batch.delete(key);
        turnValues.put(new ByteKey(key), Optional.empty());
    }

    /** Reads a key on the applying thread, including the changes by {@link #put} and {@link #delete} in this turn. */
    protected final Optional<byte[]> read(byte[] key) throws IOException {
        Optional<byte[]> inTurn = turnValues.get(new ByteKey(key));
        return inTurn != null ? inTurn : readWritten(key);
    }

    /** Reads the written value of a key, without the changes of this turn. Any thread. */
    protected final Optional<byte[]> readWritten(byte[] key) throws IOException {
        return Optional.ofNullable(database.get(key));
    }

    /**
     * Copies the beginning of a written value into {@code into}. Any thread.
     *
     * @return the length of the whole value, -1 when the key does not exist
     */
    protected final int readBeginning(byte[] key, byte[] into) throws IOException {
        return database.getBeginning(key, into);
    }

    /** Scan with an iterator over a consistent view of the written data. */
    @FunctionalInterface
    public interface Walk<T> {
        /** Must not call the state machine, because the scan runs inside the guard. */
        T walk(RocksIterator iterator) throws IOException;
    }

    final LiveDatabase live() {
        return live;
    }

    /** The database, for reads of written data. */
    protected final StateDatabase database() {
        return database;
    }

    /** Size of the files that hold the flushed data. Any thread. */
    public final long fileBytes() throws IOException {
        return database.fileBytes();
    }

    /** Reads a key in a view. Any thread. */
    protected final Optional<byte[]> read(StateView view, byte[] key) throws IOException {
        return Optional.ofNullable(database.get(view, key));
    }

    /** Like {@link #readBeginning(byte[], byte[])}, in a view. */
    protected final int readBeginning(StateView view, byte[] key, byte[] into) throws IOException {
        return database.getBeginning(view, key, into);
    }

    /**
     * Scans the rows from {@code low} (inclusive) to {@code high} (exclusive), where the iterator ends. Any thread
     * except the engine's. Refused when the state is about to be replaced.
     *
     * @param cached whether the scan may evict other data from the cache
     */
    protected final <T> T walk(byte[] low, byte[] high, boolean cached, Walk<T> walk) throws IOException {
        return database.walk(low, high, cached, walk);
    }

    /** Scans a range on the applying thread. */
    protected final <T> T walkCold(byte[] low, byte[] high, Walk<T> walk) throws IOException {
        return database.walkCold(low, high, walk);
    }

    /** Scans the state. Any thread except the engine's. Refused when the state is about to be replaced. */
    protected final <T> T walk(Walk<T> walk) throws IOException {
        return database.walk(walk);
    }

    /** Scans much data once, without evicting other data from the cache. On the applying thread. */
    protected final <T> T walkCold(Walk<T> walk) throws IOException {
        return database.walkCold(walk);
    }

    /**
     * Passes a view of the state directly after the present entry to a consumer, on the applying thread. The view is the
     * same on every replica (S3). Not called when the disk is full.
     */
    protected final void viewAfterEntry(Consumer<StateView> who) {
        viewer = who;
    }

    /**
     * Opens a view of the present state, for scans while the state changes. Close it soon, because it keeps old data on
     * the disk.
     */
    protected final StateView openView() throws IOException {
        return database.openView();
    }

    /** Scans a view. Fails if the state was closed or replaced after the view was opened. */
    protected final <T> T walk(StateView view, Walk<T> walk) throws IOException {
        return database.walk(view, walk);
    }

    /** Scans the rows of a view from {@code low} (inclusive) to {@code high} (exclusive), through the cache. */
    protected final <T> T walk(StateView view, byte[] low, byte[] high, Walk<T> walk) throws IOException {
        return database.walk(view, low, high, true, walk);
    }

    /** Holds an outcome back until the turn is written. If that fails, the origin gets {@code UNKNOWN}. */
    protected final void tellAfterWrite(Command origin, Runnable appliedOutcome) {
        outcomes.hold(origin, appliedOutcome);
    }

    // ---- applying

    @Override
    public final long appliedIndex() {
        return applied;
    }

    @Override
    public final void apply(LogEntry entry) throws IOException {
        try {
            applyAndWriteIfDue(entry);
        } catch (IOException | RuntimeException e) {
            outcomes.forget(entry.origins());
            outcomes.reportUnknown();
            throw e;
        }
    }

    private void applyAndWriteIfDue(LogEntry entry) throws IOException {
        applyEntry(entry);
        applied = entry.index();
        Consumer<StateView> who = viewer;
        viewer = null;
        if (who != null || batch.sizeBytes() > TURN_BYTES_MAX) {
            writeEarly();
        }
        if (who != null && isWritten()) {
            who.accept(openView());
        }
    }

    private void writeEarly() throws IOException {
        try {
            writeBatch(true);
        } catch (StateDiskFullException full) {
            outcomes.reportUnknown();
            // The effects stay in memory. The end of the turn tries again, and informs the engine.
            LOG.debug("cannot write the turn yet, will retry: {}", full.getMessage());
        }
    }

    @Override
    public final void advance(long index) {
        applied = index;
    }

    @Override
    public final void endOfTurn() throws IOException {
        write();
        outcomes.reportApplied();
    }

    private boolean isWritten() {
        return live.durability().writtenIndex() == applied;
    }

    @Override
    public final boolean tryWrite() throws IOException {
        return write(false);
    }

    @Override
    public final void write() throws IOException {
        write(true);
    }

    private boolean write(boolean mayWait) throws IOException {
        try {
            return writeBatch(mayWait);
        } catch (IOException e) {
            outcomes.reportUnknown();
            throw e;
        }
    }

    private boolean writeBatch(boolean mayWait) throws IOException {
        if (isWritten() && batch.isEmpty()) {
            return true;
        }
        long index = applied;
        beforeWrite();
        batch.put(StateFormat.APPLIED, Numbers.toBytes(index));
        try {
            if (!live.write(batch, index, mayWait)) {
                return false;
            }
        } catch (RocksDBException e) {
            throw live.fault("write", e);
        }
        batch.clear();
        turnValues.clear();
        afterWrite();
        return true;
    }

    // ---- durability

    @Override
    public final long durableIndex() {
        return live.durability().durableIndex();
    }

    @Override
    public final void requestFlush() {
        live.requestFlush();
    }

    // ---- snapshots

    @Override
    public final SnapshotFiles snapshot() throws IOException {
        return live.snapshot();
    }

    @Override
    public final void verifyReceived(Path file) throws IOException {
        TableFiles.verify(file);
    }

    @Override
    public final boolean hasSpaceToInstall() {
        return live.hasRoomToOpen();
    }

    @Override
    public final boolean isReadyToInstall() {
        return live.quiet();
    }

    @Override
    public final void install(Path received) throws IOException {
        endOfTurn();
        live.replace(received);
        load();
        afterWrite();
        live.removeReplaced();
    }

    // ---- comparison of replicas

    /**
     * Calculates the checksum of the state. Reads all data, so it takes as long as the disk needs. Fails if the state
     * is closed or replaced meanwhile.
     */
    public final StateChecksum checksum() throws IOException {
        try (StateView view = openView()) {
            return database.checksum(view, bytes -> {}, key -> {});
        }
    }

    /**
     * For long scans: throws when the database is about to be closed or replaced, so that the scan does not delay this.
     */
    protected final void checkNotClosing() throws IOException {
        database.checkNotClosing();
    }

    // ---- faults and closing

    @Override
    public final String fileDamage() {
        return database.damage();
    }

    @Override
    public final void close() throws IOException {
        if (live.close()) {
            outcomes.reportUnknown();
        }
    }

    /** Deletes the state of a destroyed replica with all its directories. The state must be closed. */
    public static void deleteState(Path directory) throws IOException {
        new StateDirectory(directory).delete();
    }
}
