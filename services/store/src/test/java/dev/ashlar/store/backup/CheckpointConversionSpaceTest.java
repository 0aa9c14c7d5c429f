package dev.ashlar.store.backup;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.CompressionType;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

import dev.ashlar.backup.file.Backup;
import dev.ashlar.backup.file.Conversion;
import dev.ashlar.backup.file.Progress;
import dev.ashlar.backup.job.JobReport;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.ExcludedKeyspaces;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.store.kv.KvStateMachine;
import dev.ashlar.store.kv.command.KvCallback;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.KvSubmission;
import dev.ashlar.store.kv.command.Precondition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Converts checkpoints on a disk of 64 MiB. A value of zeros takes almost no space in a checkpoint. */
@Tag("slow")
class CheckpointConversionSpaceTest {
    private static final int VALUE_BYTES = 512 << 10;

    @TempDir
    private Path directory;

    @TempDir
    private Path disk;

    private boolean isMounted;

    @BeforeEach
    void mount() throws Exception {
        isMounted = succeeds("mount", "-t", "tmpfs", "-o", "size=64m", "tmpfs", disk.toString());
        Assumptions.assumeTrue(isMounted, "needs the right to mount a tmpfs");
    }

    @AfterEach
    void unmount() throws Exception {
        assertThat(!isMounted || succeeds("umount", disk.toString())).isTrue();
    }

    @Test
    void theJobRefusesAResultThatFitsOnlyIntoTheNodesReserve() throws Exception {
        Path checkpoint = checkpoint(112, false);

        try (Conversion conversion = new Conversion(CheckpointConversion::run, Optional.of(disk), 15)) {
            assertThatThrownBy(() -> conversion.run(checkpoint))
                    .isInstanceOf(Conversion.ImpossibleException.class)
                    .hasMessageContainingAll("has stopped", "ASHLAR_SORT_DIR");
        }
        assertThat(disk).isEmptyDirectory();
    }

    @Test
    void theCommandUsesThatReserve() throws Exception {
        assertThat(recover(checkpoint(112, false))).startsWith("0 ");

        assertThat(Backup.verify(disk.resolve("out"), Progress.silent()).keys()).isEqualTo(112);
    }

    @Test
    void theCommandStopsBeforeItsResultFillsTheDisk() throws Exception {
        assertThat(recover(checkpoint(136, false))).startsWith("3 ").contains("has stopped", "ASHLAR_SORT_DIR");

        assertThat(disk).isEmptyDirectory();
    }

    @Test
    void theCommandStopsBeforeAnUnpackedShardFillsTheDisk() throws Exception {
        assertThat(recover(checkpoint(72, true))).startsWith("3 ").contains("has stopped", "ASHLAR_SORT_DIR");

        assertThat(disk).isEmptyDirectory();
    }

    /** The exit code and the output. */
    private String recover(Path checkpoint) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8);
        String[] words = {
            "recover", "--from", checkpoint.toString(), disk.resolve("out").toString()
        };
        return RecoverCommand.run(words, Map.of(), out, out, new JobReport()) + " "
                + output.toString(StandardCharsets.UTF_8);
    }

    private Path checkpoint(int keys, boolean isRandom) throws Exception {
        Path file = directory.resolve("a.backup");
        Random random = new Random(1);
        try (OfflineStates states = new OfflineStates();
                KvStateMachine state = states.open(directory.resolve("state"))) {
            for (int index = 1; index <= keys; index++) {
                byte[] value = new byte[VALUE_BYTES];
                if (isRandom) {
                    random.nextBytes(value);
                }
                state.apply(new LogEntry(index, List.of(put("key-" + index, value)), List.of()));
                state.endOfTurn();
            }
            state.snapshot().close();
        }
        compress();
        try (OfflineStates states = new OfflineStates();
                KvStateMachine state = states.open(directory.resolve("state"))) {
            var unused = BackupOutput.write(
                    file,
                    new BackupHeader("cluster", 1, "test", 1),
                    new BackupOutput.Form(ExcludedKeyspaces.NONE, true),
                    _ -> {},
                    backup -> backup.shard(state, 0, _ -> {}));
        }
        return file;
    }

    /** A store compresses its files only in a compaction. */
    private void compress() throws Exception {
        try (Stream<Path> files = Files.walk(directory.resolve("state"));
                Options options = new Options().setCompressionType(CompressionType.LZ4_COMPRESSION);
                RocksDB database = RocksDB.open(
                        options,
                        files.filter(file -> file.endsWith("CURRENT"))
                                .findFirst()
                                .orElseThrow()
                                .getParent()
                                .toString())) {
            database.compactRange();
        }
    }

    private static byte[] put(String key, byte[] value) {
        KvCommand command = new KvCommand.Put(key, value, "text/plain", Precondition.NONE, 0);
        return KvSubmission.of(command, 1_800_000_000_000L, Optional.empty(), new KvCallback() {
                    @Override
                    public void applied(KvResult result) {}

                    @Override
                    public void failed(Command.Failure failure) {}
                })
                .bytes();
    }

    private static boolean succeeds(String... command) throws Exception {
        return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
    }
}
