package dev.ashlar.store.backup;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;

import dev.ashlar.backup.archive.ArchiveException;
import dev.ashlar.backup.archive.ArchivedEntry;
import dev.ashlar.backup.archive.EntryRun;
import dev.ashlar.backup.archive.Mark;
import dev.ashlar.backup.archive.Position;
import dev.ashlar.common.backup.ShardSummary;
import dev.ashlar.raft.CommittedEntry;
import dev.ashlar.raft.engine.OfflineReplay;
import dev.ashlar.store.kv.KvStateMachine;
import dev.ashlar.store.kv.KvView;

/** The state of one shard, on its way from a checkpoint to a mark. Not thread-safe. */
final class ShardReplay implements AutoCloseable {
    private final int shard;
    private final KvStateMachine state;
    private final Mark target;
    private final long baseIndex;
    private final Function<String, LongConsumer> progress;
    private Position reached;
    private boolean isCompared;

    /**
     * Takes ownership of the state.
     *
     * @param progress gives the counter of bytes for a long step, by its name
     */
    ShardReplay(int shard, KvStateMachine state, Mark target, Function<String, LongConsumer> progress) {
        this.progress = progress;
        this.shard = shard;
        this.state = state;
        this.target = target;
        this.baseIndex = state.appliedIndex();
        this.reached = Position.unknown(baseIndex);
    }

    /** Entries between the checkpoint and the mark. */
    long total() {
        return target.index() - baseIndex;
    }

    long applied() {
        return reached.index() - baseIndex;
    }

    /** Applies the entries of a run up to the mark. Runs may overlap each other and the checkpoint. */
    void apply(EntryRun run) throws IOException {
        long first = run.after().index();
        long last = Math.min(first + run.entries().size(), target.index());
        if (last <= reached.index()) {
            return;
        }
        if (first > reached.index()) {
            throw missing(first);
        }
        if (run.at(reached.index()).contradicts(reached)) {
            throw differs();
        }
        for (long index = reached.index() + 1; index <= last; index++) {
            ArchivedEntry entry = run.entries().get((int) (index - first - 1));
            OfflineReplay.apply(new CommittedEntry(index, entry.term(), entry.type(), entry.payload()), state);
            Optional<KvView> verification = state.reader().takeVerification();
            if (verification.isPresent()) {
                compare(verification.get());
            }
        }
        state.endOfTurn();
        reached = run.at(last);
    }

    /** Compares the state with the leader's, if this is the last comparison of replicas before the mark. */
    private void compare(KvView view) throws IOException {
        try (view) {
            if (view.index() == target.checkIndex()) {
                isCompared = true;
                if (view.checksum(progress.apply("shard " + shard + ": comparing with the leader"))
                                .checksum()
                        != target.checksum()) {
                    throw new ArchiveException(
                            "shard " + shard + ": the replayed state differs from the leader's at entry " + view.index()
                                    + ". Choose an earlier time, or restore a nightly backup");
                }
            }
        }
    }

    /** Writes the state as a section of a backup, after all runs. */
    ShardSummary export(BackupOutput backup) throws IOException {
        if (reached.index() > target.index()) {
            throw new ArchiveException(
                    "shard " + shard
                            + ": the base is later than the target, since the archiver's clock has jumped. Choose a later time");
        }
        if (reached.index() < target.index()) {
            throw missing(target.index());
        }
        if (reached.contradicts(target.position())) {
            throw differs();
        }
        if (!isCompared && target.checkIndex() > baseIndex) {
            throw new ArchiveException("shard " + shard + ": the state at entry " + target.checkIndex()
                    + " could not be compared with the leader's. Is the disk full?");
        }
        return backup.shard(state, shard, progress.apply("shard " + shard + ": writing the backup"));
    }

    /** How the result was checked, for the user. */
    String evidence() {
        return isCompared
                ? "the checksum at entry " + target.checkIndex() + " is the leader's"
                : "the replicas were not compared since the base";
    }

    private ArchiveException missing(long until) {
        return new ArchiveException("shard " + shard + ": the entries " + (reached.index() + 1) + " to " + until
                + " are missing in the archive");
    }

    private ArchiveException differs() {
        return new ArchiveException("shard " + shard + ": the archive has two different entries " + reached.index());
    }

    @Override
    public void close() throws IOException {
        state.close();
    }
}
