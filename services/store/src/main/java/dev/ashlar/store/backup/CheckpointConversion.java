package dev.ashlar.store.backup;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

import dev.ashlar.backup.file.Progress;
import dev.ashlar.backup.file.ScratchSpace;
import dev.ashlar.backup.job.SortSpace;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.CheckpointFile;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.common.disk.FileTree;
import dev.ashlar.raft.transport.NoDiskSpaceException;
import dev.ashlar.raft.transport.SnapshotStream;
import dev.ashlar.store.kv.KvStateMachine;

/**
 * Converts a checkpoint into a logical backup with the same header. It needs disk space for one shard beside the
 * result, and stops before it fills the disk.
 */
public final class CheckpointConversion {
    private CheckpointConversion() {}

    /** For the restore Job. */
    public static void run(Path checkpoint, Path output) throws IOException {
        run(
                checkpoint,
                output,
                SortSpace.FREE_PERCENT_MIN,
                ExcludedKeyspaces.NONE,
                Progress.inLog(System.out, "convert"),
                System.out::println);
    }

    /** @param freePercentMin share of the output's disk that must remain free */
    static void run(
            Path checkpoint,
            Path output,
            int freePercentMin,
            ExcludedKeyspaces excluded,
            Progress progress,
            Consumer<String> warnings)
            throws IOException {
        BackupOutput.checkAbsent(output);
        Path parent = output.toAbsolutePath().getParent();
        ScratchSpace space = new ScratchSpace(parent, freePercentMin);
        // Each byte is unpacked, and about as many are written.
        progress.expect("converting", 2 * Files.size(checkpoint));
        try (InputStream in = progress.counting(Files.newInputStream(checkpoint));
                ScratchDirectory scratch = new ScratchDirectory(parent);
                OfflineStates states = new OfflineStates()) {
            BackupHeader header = CheckpointFile.readHeader(in);
            var unused = BackupOutput.write(
                    output,
                    space::writing,
                    header,
                    new BackupOutput.Form(excluded, false),
                    warnings,
                    backup -> CheckpointFile.readShards(in, header, (shard, files) -> {
                        Path directory = Files.createDirectories(scratch.resolve("shard-" + shard));
                        SnapshotStream.read(files, directory, space.freeBytesMin());
                        try (KvStateMachine state = states.open(directory)) {
                            progress.add(
                                    backup.shard(state, shard, bytes -> progress.add(0, bytes))
                                            .items(),
                                    0);
                        }
                        FileTree.delete(directory);
                    }));
        } catch (NoDiskSpaceException full) {
            throw space.full();
        }
        progress.done();
    }
}
