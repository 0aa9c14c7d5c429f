package dev.ashlar.raft;

import java.io.IOException;
import java.nio.file.Path;

/**
 * State machine that a group replicates. The same entries in the same order must produce the same bytes on every
 * replica (S3): no clock, no randomness, no iteration over unordered sets.
 *
 * <p>Threads: one thread at a time owns the state and calls the methods that change it. That is the engine thread,
 * which must not be blocked for long, or the apply thread, which calls only {@link #apply} and {@link #write}. Different
 * states may be changed at the same time. The other methods may be called on any thread.
 */
public interface StateMachine extends AutoCloseable {
    /**
     * The index of the last entry that the state contains, 0 when it is empty. After a restart, the last flushed one.
     */
    long appliedIndex();

    /**
     * Applies one entry. Entries arrive in index order, and always above {@link #appliedIndex()}. The implementation
     * may hold back the effects until {@link #endOfTurn()}, and must then hold back the outcomes for
     * {@code entry.origins()} as well. A failing command is a result, not an exception: this method throws only for a
     * storage fault, after which the replica applies nothing more. The engine then reports the outcomes of this entry, and the state must not.
     */
    void apply(LogEntry entry) throws IOException;

    /** The costs of commands on this state. */
    default CommandCosts costs() {
        return CommandCosts.DECLARED;
    }

    /**
     * Whether applying this entry next may take more than a few milliseconds. Replicas need not agree on that. Called
     * for every entry, by the thread that owns the state.
     */
    default boolean isHeavy(LogEntry entry) {
        return false;
    }

    /** The {@link Scope} that a command may change, judged by its bytes alone. */
    default int scopeOf(byte[] command) {
        return Scope.ALL;
    }

    /** Moves the applied index past an entry of the engine itself, which has no effect on the state. */
    void advance(long index);

    /** Makes everything applied so far visible to readers at once. May wait for the storage. */
    void write() throws IOException;

    /** Like {@link #write}, but returns false and changes nothing if the storage would make the caller wait. */
    default boolean tryWrite() throws IOException {
        write();
        return true;
    }

    /** Writes what is not written yet, then reports the outcomes. */
    void endOfTurn() throws IOException;

    /** The highest index that survives a power loss. At most {@link #appliedIndex()}. */
    long durableIndex();

    /** Requests a flush, so that {@link #durableIndex()} soon reaches the present applied index. Returns at once. */
    void requestFlush();

    /**
     * Creates a consistent copy of the state as files in a new directory. Cheap, since the files are hard links.
     * Blocks, so never call it on the engine thread.
     */
    SnapshotFiles snapshot() throws IOException;

    /** Like {@link SnapshotFiles#verify}, for a received file of another replica. Also works on a closed state. */
    default void verifyReceived(Path file) throws IOException {}

    /** Damage found in the files since the state was opened or installed, or an empty string. */
    default String fileDamage() {
        return "";
    }

    /** Whether the disk has enough space for {@link #install}. */
    boolean hasSpaceToInstall();

    /**
     * Whether {@link #install} could run without waiting for long reads or flushes. If not, asks those to end soon, so
     * that a later call returns true. Returns at once.
     */
    default boolean isReadyToInstall() {
        return true;
    }

    /**
     * Replaces the state with the received snapshot files in {@code directory}, which must be on the same file system.
     * The state machine takes ownership of the directory.
     */
    void install(Path directory) throws IOException;

    /** Flushes and closes the state. No other call follows. */
    @Override
    void close() throws IOException;
}
