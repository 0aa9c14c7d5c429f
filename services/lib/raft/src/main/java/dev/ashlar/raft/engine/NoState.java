package dev.ashlar.raft.engine;

import java.nio.file.Path;

import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.SnapshotFiles;
import dev.ashlar.raft.StateMachine;

/**
 * State machine of a {@link Witness} whose state cannot be opened. The engine passes it no entries.
 *
 * @param appliedIndex the index after which the replica's log begins
 */
record NoState(long appliedIndex) implements StateMachine {

    @Override
    public void apply(LogEntry entry) {
        throw missing();
    }

    @Override
    public void advance(long index) {
        throw missing();
    }

    @Override
    public void write() {
        throw missing();
    }

    @Override
    public void endOfTurn() {
        throw missing();
    }

    @Override
    public SnapshotFiles snapshot() {
        throw missing();
    }

    @Override
    public void install(Path directory) {
        throw missing();
    }

    @Override
    public long durableIndex() {
        return appliedIndex;
    }

    @Override
    public void requestFlush() {}

    @Override
    public boolean hasSpaceToInstall() {
        return false;
    }

    @Override
    public void close() {}

    private static IllegalStateException missing() {
        return new IllegalStateException("this replica has no state");
    }
}
