package dev.ashlar.backup.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.file.Checkpoint;
import dev.ashlar.backup.file.Contents;
import dev.ashlar.backup.file.Conversion;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.client.http.ApiClient;

/** The restore of a backup of either kind. An object runs one plan, on one thread. */
public sealed interface Restorer permits Restore, CheckpointRestore {
    /**
     * A plan together with the executor of its steps.
     *
     * @param conflicts what is not restored because the cluster has other data in its place
     */
    record Prepared(List<? extends Step> steps, List<String> conflicts, Execution execution) {
        public Restore.Result run(Progress progress) throws IOException, InterruptedException {
            return execution.run(progress);
        }
    }

    @FunctionalInterface
    interface Execution {
        Restore.Result run(Progress progress) throws IOException, InterruptedException;
    }

    /** @param conversion used if the backup is a checkpoint that cannot seed the cluster */
    static Restorer of(
            ApiClient stores,
            Path file,
            Backup backup,
            Conversion conversion,
            Request request,
            Restore.Settings settings,
            Consumer<String> notes) {
        return switch (backup) {
            case Contents logical -> new Restore(stores, file, logical, request, settings, notes);
            case Checkpoint checkpoint ->
                new CheckpointRestore(stores, file, checkpoint, conversion, request, settings, notes);
        };
    }

    /**
     * Plans the restore, and changes nothing in the cluster.
     *
     * @throws RefusedException if the restore cannot begin. A Job whose next attempt may succeed gets an IOException
     */
    Prepared plan() throws IOException, InterruptedException;

    /**
     * Whether the cluster is known to have begun this restore. Until then {@code --resume} is no advice, since the
     * unfinished restore may be another one.
     */
    boolean hasBegun();
}
