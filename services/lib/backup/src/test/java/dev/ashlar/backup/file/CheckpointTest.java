package dev.ashlar.backup.file;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.common.backup.BackupException;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.CheckpointFile;
import dev.ashlar.common.backup.Crc32c;
import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.common.backup.SnapshotRecords;
import dev.ashlar.common.disk.DataDirectory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class CheckpointTest {
    /** A checkpoint of 0.6.0 with one shard, whose only file has three bytes. */
    private static final String RELEASED =
            "4153484c4152424b0002430000001c0007636c7573746572000001a3185c50000005302e362e3000000001f94af854460000"
                    + "0009ec1d05620000000000000003614300000003be1a268c0102034500000004f48e8275f130f21e440000001498d9ffcc00"
                    + "0000000000000700000001000000000000000345000000450000000000000004000631302e342e3200000000000000090000"
                    + "00000000000500000002000764656661756c74000000000000000500047465616d0000000000000002000059144ae15a0000"
                    + "00110007636c7573746572000001a3185c50006c88bd95";

    private static final BackupHeader HEADER = new BackupHeader("cluster", 1_800_000_000_000L, "0.6.0", 1);

    @TempDir
    private Path directory;

    @Test
    void theBytesOfTheFileNeverChange() throws IOException {
        assertThat(HexFormat.of().formatHex(file(4, ""))).isEqualTo(RELEASED);
        assertThat(verify(HexFormat.of().parseHex(RELEASED)))
                .isEqualTo(new Checkpoint(HEADER, List.of(manifest(4, ""))));
    }

    @Test
    void aKeyOfBothApisCountsOnce() throws IOException {
        Backup backup = verify(file(4, ""));

        assertThat(List.of(backup.keys(), backup.etcdKeys(), backup.allKeys())).containsExactly(5L, 7L, 7L);
        assertThat(backup.shortcoming()).isEmpty();
    }

    @Test
    void aCheckpointOfAPartlyRestoredClusterReplacesNoOlderBackup() throws IOException {
        assertThat(verify(file(4, "begun a.backup")).shortcoming()).hasValue("comes from a partly restored cluster");
    }

    @Test
    void everyChangedByteEveryTruncationAndTrailingDataAreRefused() throws IOException {
        byte[] file = file(4, "");
        for (int at = 0; at < file.length; at++) {
            byte[] changed = file.clone();
            changed[at] ^= 0x10;
            byte[] cut = Arrays.copyOf(file, at);

            assertThatThrownBy(() -> verify(changed)).as("byte %d", at).isInstanceOf(BackupException.class);
            assertThatThrownBy(() -> verify(cut)).as("%d bytes", at).isInstanceOf(BackupException.class);
            Path truncated = Files.write(directory.resolve("cut"), cut);
            assertThatThrownBy(() -> Backup.inspect(truncated, Progress.silent()))
                    .as("%d bytes", at)
                    .isInstanceOf(BackupException.class);
        }
        assertThatThrownBy(() -> verify(Arrays.copyOf(file, file.length + 1))).isInstanceOf(BackupException.class);
    }

    @Test
    void aNewerDataFormatIsRefusedAndAnOlderOneSeedsNothing() throws IOException {
        assertThatThrownBy(() -> verify(file(DataDirectory.FORMAT + 1, "")))
                .hasMessageContaining("restore it with a newer version");
        assertThat(((Checkpoint) verify(file(3, ""))).canSeed()).isFalse();
    }

    @Test
    void aDirectoryOrdersCheckpointsByTheTimeInTheirHeader() throws IOException {
        Files.write(directory.resolve("a.backup"), file(4, ""));

        assertThat(StoredBackup.in(directory))
                .containsExactly(new StoredBackup(
                        "a.backup", "cluster", HEADER.createdMs(), false, Files.size(directory.resolve("a.backup"))));
    }

    private static Backup verify(byte[] file) throws IOException {
        return Backup.verify(new ByteArrayInputStream(file), Progress.silent());
    }

    private static ShardManifest manifest(int format, String mark) {
        return new ShardManifest(0, format, "10.4.2", 9, 5, new TreeMap<>(Map.of("default", 5L, "team", 2L)), mark);
    }

    static byte[] file(int format, String mark) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        byte[] data = {1, 2, 3};
        CheckpointFile.writeHeader(out, HEADER);
        record(
                out,
                'F',
                ByteBuffer.allocate(9).putLong(data.length).put((byte) 'a').array());
        record(out, 'C', data);
        record(
                out,
                'E',
                ByteBuffer.allocate(4).putInt(Crc32c.of(data, data.length)).array());
        record(
                out,
                'D',
                ByteBuffer.allocate(20)
                        .putLong(7)
                        .putInt(1)
                        .putLong(data.length)
                        .array());
        manifest(format, mark).writeTo(out);
        CheckpointFile.writeEnd(out, HEADER);
        return out.toByteArray();
    }

    private static void record(OutputStream out, char type, byte[] payload) throws IOException {
        int crc = SnapshotRecords.crc((byte) type, payload.length, Crc32c.of(payload, payload.length));
        out.write(ByteBuffer.allocate(9)
                .put((byte) type)
                .putInt(payload.length)
                .putInt(crc)
                .array());
        out.write(payload);
    }
}
