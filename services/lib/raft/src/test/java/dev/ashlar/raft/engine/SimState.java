package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import dev.ashlar.common.disk.FileTree;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.SnapshotFiles;
import dev.ashlar.raft.StateMachine;
import dev.ashlar.raft.state.StateDiskFullException;
import dev.ashlar.raft.transport.NoDiskSpaceException;

/**
 * A state machine for simulations: the list of applied command numbers, in order. Only flushed data survives a crash
 * ({@link #crashed}), as with RocksDB without its own log.
 */
final class SimState implements StateMachine {
    /** Number of scopes. A command changes one of them, by its number. */
    static final int SCOPES = 3;

    private static final String FILE = "state";

    private final List<Long> applied = new ArrayList<>();
    private final List<Runnable> outcomes = new ArrayList<>();
    private final Runnable flushSoon;
    private long appliedIndex;
    /** Number of applied commands that readers see, as of the last end of a turn. */
    private int written;

    private long writtenIndex;
    private int writes;
    private List<Long> durable = List.of();
    private long durableIndex;
    private boolean diskFull;
    private boolean roomToInstall = true;
    private boolean readersKeptOut;
    private long snapshotNeedsBytes;
    private int snapshotsAsked;
    private boolean snapshotsAreOld;
    private boolean damaged;
    private boolean everDamaged;
    private Optional<SimApplyThread> thread = Optional.empty();

    SimState(Runnable flushSoon) {
        this.flushSoon = flushSoon;
    }

    /** The state that a restart finds. */
    SimState crashed(Runnable newFlushSoon) {
        SimState next = new SimState(newFlushSoon);
        next.applied.addAll(durable);
        next.appliedIndex = durableIndex;
        next.written = next.applied.size();
        next.writtenIndex = durableIndex;
        next.durable = durable;
        next.durableIndex = durableIndex;
        return next;
    }

    /** Lets the apply thread of a process decide which entries are heavy, and which writes stall. */
    void runsOn(SimApplyThread applyThread) {
        thread = Optional.of(applyThread);
    }

    /** Makes the next entry fail; a later one could be applied. */
    void damage() {
        damaged = true;
        everDamaged = true;
    }

    /** Sets whether writes fail because the disk is full. */
    void diskFull(boolean now) {
        diskFull = now;
    }

    /** Sets whether there is space to install a snapshot. */
    void roomToInstall(boolean now) {
        roomToInstall = now;
    }

    @Override
    public boolean hasSpaceToInstall() {
        return roomToInstall;
    }

    @Override
    public boolean isReadyToInstall() {
        readersKeptOut = true;
        return true;
    }

    /** Whether readers were ever asked to end for a snapshot. */
    boolean readersKeptOut() {
        return readersKeptOut;
    }

    /** Sets the free disk space that receivers of a snapshot need and do not have; 0 for no such fault. */
    void snapshotNeeds(long bytes) {
        snapshotNeedsBytes = bytes;
    }

    /** Sets whether snapshots contain the initial state instead of the present one. */
    void snapshotsAreOld(boolean now) {
        snapshotsAreOld = now;
    }

    /** Number of snapshot transfers that were started. */
    int snapshotsAsked() {
        return snapshotsAsked;
    }

    /** Whether a test has damaged this state: only then may its replica stop. */
    boolean everDamaged() {
        return everDamaged;
    }

    void flush() {
        durable = List.copyOf(applied());
        durableIndex = writtenIndex;
    }

    /** The commands that readers see. */
    List<Long> applied() {
        return applied.subList(0, written);
    }

    /** Number of writes that made commands visible. */
    int writes() {
        return writes;
    }

    static byte[] encode(long number) {
        return ByteBuffer.allocate(8).putLong(number).array();
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public boolean isHeavy(LogEntry entry) {
        return thread.isPresent()
                && entry.commands().stream().anyMatch(command -> thread.get().isHeavy(decode(command)));
    }

    @Override
    public int scopeOf(byte[] command) {
        return scopeOf(decode(command));
    }

    static int scopeOf(long number) {
        return (int) (number % SCOPES);
    }

    private static long decode(byte[] command) {
        return ByteBuffer.wrap(command).getLong();
    }

    @Override
    public void apply(LogEntry entry) throws IOException {
        if (isHeavy(entry) && !thread.orElseThrow().isCurrent()) {
            throw new IllegalStateException("the engine thread applies the heavy entry " + entry.index());
        }
        if (damaged) {
            damaged = false;
            throw new IOException("a block is not what was written");
        }
        if (entry.index() <= appliedIndex) {
            throw new AssertionError("entry " + entry.index() + " applied at " + appliedIndex);
        }
        for (int i = 0; i < entry.commands().size(); i++) {
            applied.add(decode(entry.commands().get(i)));
            if (!entry.origins().isEmpty()) {
                Command origin = entry.origins().get(i);
                outcomes.add(((SimCommand) origin).acknowledged());
            }
        }
        appliedIndex = entry.index();
    }

    @Override
    public void advance(long index) {
        appliedIndex = index;
    }

    @Override
    public boolean tryWrite() throws IOException {
        if (thread.isPresent() && thread.get().stallsWrite()) {
            return false;
        }
        write();
        return true;
    }

    @Override
    public void write() throws IOException {
        if (diskFull && writtenIndex < appliedIndex) {
            throw new StateDiskFullException("no space left", new IOException("planted"));
        }
        writes += written < applied.size() ? 1 : 0;
        written = applied.size();
        writtenIndex = appliedIndex;
    }

    @Override
    public void endOfTurn() throws IOException {
        write();
        List<Runnable> told = List.copyOf(outcomes);
        outcomes.clear();
        told.forEach(Runnable::run);
    }

    @Override
    public long durableIndex() {
        return durableIndex;
    }

    @Override
    public void requestFlush() {
        flushSoon.run();
    }

    @Override
    public SnapshotFiles snapshot() throws IOException {
        snapshotsAsked++;
        if (snapshotNeedsBytes > 0) {
            throw new NoDiskSpaceException(snapshotNeedsBytes);
        }
        long index = snapshotsAreOld ? 0 : writtenIndex;
        List<Long> held = snapshotsAreOld ? List.of() : applied();
        ByteBuffer bytes = ByteBuffer.allocate(8 + 8 * held.size()).putLong(index);
        held.forEach(bytes::putLong);
        Path directory = SimDisks.newFolder();
        return new SimSnapshot(index, directory, Files.write(directory.resolve(FILE), bytes.array()));
    }

    /** The visible state as a file. */
    private record SimSnapshot(long index, Path directory, Path file) implements SnapshotFiles {
        @Override
        public long origin() {
            return 1;
        }

        @Override
        public boolean isImmutable(String name) {
            return false;
        }

        @Override
        public List<String> names() {
            return List.of(FILE);
        }

        @Override
        public void close() throws IOException {
            Files.delete(file);
            Files.delete(directory);
        }
    }

    @Override
    public void install(Path directory) throws IOException {
        if (!roomToInstall) {
            throw new IOException("no space left");
        }
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(directory.resolve(FILE)));
        FileTree.delete(directory);
        appliedIndex = bytes.getLong();
        applied.clear();
        while (bytes.hasRemaining()) {
            applied.add(bytes.getLong());
        }
        written = applied.size();
        writtenIndex = appliedIndex;
        // An installed snapshot is durable at once: its files are synced before they are moved into place.
        flush();
    }

    @Override
    public void close() {
        flush();
    }
}
