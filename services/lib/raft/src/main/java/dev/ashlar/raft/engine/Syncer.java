package dev.ashlar.raft.engine;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

import dev.ashlar.raft.log.PendingSync;

/** Runs the syncs of the log, one at a time. */
interface Syncer extends AutoCloseable {
    /** Runs the sync on another thread, then calls {@code done} there with the failure, if any. */
    void start(PendingSync sync, Consumer<Optional<IOException>> done);

    @Override
    void close();
}
