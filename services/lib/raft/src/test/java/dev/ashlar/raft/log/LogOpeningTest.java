package dev.ashlar.raft.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.raft.Member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class LogOpeningTest {
    private static final LogOptions SMALL = new LogOptions(8 << 10, 64 << 10, 0);
    private static final Member LOCAL = new Member("store-0.00ff00ff00ff00ff", 3);

    @TempDir
    Path data;

    @Test
    void theLogsOwnDirectoryIsSyncedIntoTheDataDirectory() throws IOException {
        List<Path> synced = new ArrayList<>();
        Disk disk = new Disk() {
            @Override
            void forceDirectory(Path dir) throws IOException {
                synced.add(dir);
                super.forceDirectory(dir);
            }
        };

        SharedLog.open(data.resolve("wal"), SMALL, disk).close();

        assertThat(synced).contains(data);
    }

    @Test
    void aLogOfAnotherNodeIsRefusedAndNotChanged() throws IOException {
        Path wal = data.resolve("wal");
        try (SharedLog log = SharedLog.open(wal, SMALL, LOCAL.nodeId())) {
            log.writeGroup(7, LOCAL, true, List.of(LOCAL), List.of());
            log.seal().run();
        }
        Map<String, List<Byte>> before = contents(wal);

        assertThatThrownBy(() -> SharedLog.open(wal, SMALL, "store-1.00ff00ff00ff00ff"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("belongs to store-0.00ff00ff00ff00ff")
                .hasMessageContaining("this process is store-1.00ff00ff00ff00ff")
                .hasMessageContaining("Nothing was changed");

        assertThat(contents(wal)).isEqualTo(before);
        assertThat(SharedLog.replicas(wal)).containsOnly(Map.entry(7, LOCAL));
        assertThat(SharedLog.replicas(data.resolve("none"))).isEmpty();
        assertThat(contents(wal)).isEqualTo(before);
    }

    @Test
    void thePositionGrowsAcrossRestartsAndRevealsAnOldCopy() throws IOException {
        Path wal = data.resolve("wal");
        Path copy = Files.createDirectory(data.resolve("copy"));
        long told;
        try (SharedLog log = SharedLog.open(wal, SMALL)) {
            log.writeGroup(7, LOCAL, true, List.of(LOCAL), List.of());
            log.seal().run();
            told = log.position();
            for (String file : contents(wal).keySet()) {
                Files.copy(wal.resolve(file), copy.resolve(file));
            }
            log.writeTerm(7, 1, "");
            log.seal().run();
            assertThat(log.position()).isGreaterThan(told);
            told = log.position();
        }

        try (SharedLog log = SharedLog.open(wal, SMALL)) {
            assertThat(log.foundPosition()).isGreaterThanOrEqualTo(told);
            assertThat(log.position()).isGreaterThanOrEqualTo(told);
        }
        try (SharedLog older = SharedLog.open(copy, SMALL)) {
            assertThat(older.foundPosition()).isLessThan(told);
        }
    }

    private static Map<String, List<Byte>> contents(Path directory) throws IOException {
        Map<String, List<Byte>> contents = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            files.filter(file -> file.toString().endsWith(".wal")).forEach(file -> {
                try {
                    List<Byte> bytes = new ArrayList<>();
                    for (byte each : Files.readAllBytes(file)) {
                        bytes.add(each);
                    }
                    contents.put(file.getFileName().toString(), bytes);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
        return contents;
    }
}
