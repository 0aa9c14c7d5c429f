package dev.ashlar.store.backup;

import java.io.IOException;
import java.time.Duration;

import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.raft.SnapshotFiles;
import dev.ashlar.raft.state.StateDamagedException;
import dev.ashlar.raft.state.StateDiskFullException;
import dev.ashlar.store.kv.CheckpointScrub;
import dev.ashlar.store.kv.KvStateMachine;
import dev.ashlar.store.replica.Replicas;

/** Turns the files of a replica's checkpoint into a shard of a backup, which has no deleted value. Blocks. */
final class CleanCheckpoint {
    /** The client hears nothing meanwhile, and gives a store up after ten minutes of silence. */
    static final Duration TIME_MAX = Duration.ofMinutes(7);

    private CleanCheckpoint() {}

    /**
     * Cleans the files in place, and returns their manifest. The replica's own files do not change.
     *
     * @param checkDiskSpace throws when the disk has too little space
     * @throws ApiException {@code disk_full} without space, and {@code conflict} after {@code timeMax}
     */
    static ShardManifest clean(SnapshotFiles files, int shard, Duration timeMax, Runnable checkDiskSpace)
            throws IOException {
        long deadlineNanos = System.nanoTime() + timeMax.toNanos();
        Runnable check = () -> {
            checkDiskSpace.run();
            if (System.nanoTime() - deadlineNanos >= 0) {
                throw refusal(ErrorCode.CONFLICT, "that takes more than " + timeMax.toMinutes() + " minutes");
            }
        };
        try (OfflineStates states = new OfflineStates()) {
            try (KvStateMachine state = states.open(files.directory())) {
                if (state.appliedIndex() != files.index()) {
                    throw new IOException("the replica was removed while its checkpoint was made");
                }
                new CheckpointScrub(state, shard == Replicas.KEYSPACES, check).run();
            }
            try (KvStateMachine state = states.open(files.directory())) {
                if (state.appliedIndex() < files.index()) {
                    throw new IOException("the replica was removed while its checkpoint was made");
                }
                return OfflineStates.manifest(state, shard);
            }
        } catch (StateDiskFullException full) {
            throw refusal(ErrorCode.DISK_FULL, full.getMessage());
        } catch (StateDamagedException damaged) {
            // The copy shares its table files with the replica, which learns of the damage through their verification.
            for (String name : files.names()) {
                files.verify(name);
            }
            throw damaged;
        }
    }

    private static ApiException refusal(ErrorCode code, String why) {
        return new ApiException(
                code,
                "this store cannot remove the deleted values from a checkpoint: " + why
                        + ". Nothing was saved; make a logical backup");
    }
}
