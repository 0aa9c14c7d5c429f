package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.microraft.impl.statemachine.InternalCommitAware;

import dev.ashlar.raft.StateMachine;
import dev.ashlar.raft.state.StateDiskFullException;
import dev.ashlar.raft.wire.Operation;

/**
 * Adapter between MicroRaft and the state machine of a group. The state may be ahead of MicroRaft: after a restart
 * MicroRaft commits again from the last snapshot mark, and after a snapshot was installed from the index of that
 * snapshot. The state already contains later committed entries, which the {@link Applier} skips. It may also be behind,
 * while entries that MicroRaft counts as applied wait for the apply thread.
 *
 * <p>MicroRaft treats an exception of the state machine as a result and applies the next entry, so this replica would
 * miss an entry that the others have (S3). After the first failure the adapter therefore applies nothing more, and the
 * replica becomes a {@link Witness} or stops.
 */
final class GroupState implements io.microraft.statemachine.StateMachine, InternalCommitAware {

    private static final Staged NOTHING = new Staged(0, Path.of(""));

    /** Receives the events of the state machine. */
    interface Listener {
        /** Called after the {@link Applier} has taken an entry. */
        void committed(long index, Operation operation);

        /** Called for a committed entry that the state has failed to apply, and for each later one. */
        void skipped(long index);

        /** Called after a membership change was committed. */
        void membersCommitted(long index);

        /** Called after the state was durably replaced by a snapshot. */
        void installed(long index);

        /**
         * Called when the state no longer matches MicroRaft's view of it, while MicroRaft continues: no request may be
         * served any more.
         */
        void stateFailed(Exception cause);
    }

    private final StateMachine state;
    private final Applier applier;
    private final Listener listener;
    private Staged staged = NOTHING;
    private boolean failed;
    private boolean installFailed;

    GroupState(StateMachine state, Applier applier, Listener listener) {
        this.applier = applier;
        this.state = state;
        this.listener = listener;
    }

    /** Registers received snapshot files that contain the state at {@code index}, for {@link #installSnapshot}. */
    void stage(long index, Path directory) {
        staged = new Staged(index, directory);
    }

    /** Forgets the registered files, which are about to be deleted. */
    void unstage() {
        staged = NOTHING;
    }

    /** Whether MicroRaft has dropped its log for a snapshot that the state could not install. */
    boolean hasInstallFailed() {
        return installFailed;
    }

    /** Applies no further entries. */
    void stop() {
        applier.stop();
        failed = true;
    }

    /**
     * Whether a snapshot at an index may replace the state now, which MicroRaft cannot undo. Writes the applied entries
     * first.
     *
     * @return false while the disk is full, and after the state has failed
     */
    boolean mayInstall(long index) {
        if (failed) {
            return false;
        }
        try {
            state.endOfTurn();
            return index <= state.appliedIndex() || state.hasSpaceToInstall();
        } catch (StateDiskFullException e) {
            return false;
        } catch (IOException e) {
            listener.stateFailed(e);
            return false;
        }
    }

    /**
     * Whether a snapshot at an index can replace the state without waiting for its readers. If not, asks the readers to
     * end.
     */
    boolean isReadyToInstall(long index) {
        return failed || index <= state.appliedIndex() || state.isReadyToInstall();
    }

    /** The index of the registered snapshot files, 0 for none. */
    long stagedIndex() {
        return staged.index;
    }

    @Override
    public Object runOperation(long commitIndex, Object operation) {
        Operation op = (Operation) operation;
        // After a failure the applier has stopped, and only reports the outcomes as unknown.
        try {
            commit(commitIndex, op instanceof Operation.Batch batch ? Optional.of(batch) : Optional.empty());
        } finally {
            if (failed) {
                listener.skipped(commitIndex);
            } else {
                listener.committed(commitIndex, op);
            }
        }
        return commitIndex;
    }

    private void commit(long index, Optional<Operation.Batch> batch) {
        try {
            applier.committed(index, batch);
        } catch (IOException | RuntimeException e) {
            throw failed(e);
        }
    }

    /** Applies a membership change, which only moves the applied index of the state. */
    @Override
    public void onInternalCommit(long commitIndex) {
        commit(commitIndex, Optional.empty());
        listener.membersCommitted(commitIndex);
    }

    /**
     * Only called for a replica whose state has failed and that is about to stop: otherwise {@link LogTrim} takes the
     * snapshot first.
     */
    @Override
    public void takeSnapshot(long commitIndex, Consumer<Object> snapshotChunkConsumer) {
        snapshotChunkConsumer.accept(new Operation.SnapshotRef(commitIndex));
    }

    @Override
    public void installSnapshot(long commitIndex, List<Object> snapshotChunks) {
        if (failed) {
            return;
        }
        if (commitIndex <= state.appliedIndex()) {
            listener.installed(commitIndex);
            return;
        }
        try {
            if (applier.isBehind()) {
                throw new IllegalStateException("cannot install snapshot " + commitIndex + " during an apply");
            }
            if (staged.index < commitIndex) {
                throw new IllegalStateException(
                        "cannot install snapshot " + commitIndex + ": the received files are at index " + staged.index);
            }
            state.install(staged.directory);
        } catch (IOException | RuntimeException e) {
            installFailed = true;
            throw failed(e);
        }
        staged = NOTHING;
        listener.installed(commitIndex);
    }

    @Override
    public Object getNewTermOperation() {
        return new Operation.NewTerm();
    }

    /**
     * Stops applying and reports the failure to the replica. MicroRaft catches every exception of its state machine, so
     * throwing alone would stop nothing.
     */
    private StateFault failed(Exception cause) {
        stop();
        listener.stateFailed(cause);
        return new StateFault(cause);
    }

    /** Failure of the state machine. */
    static final class StateFault extends RuntimeException {
        private static final long serialVersionUID = 1;

        StateFault(Exception cause) {
            super(cause.getMessage(), cause);
        }
    }

    private record Staged(long index, Path directory) {}
}
