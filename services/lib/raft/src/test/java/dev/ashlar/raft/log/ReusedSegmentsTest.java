package dev.ashlar.raft.log;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * A group that moves on late releases several segments at once. These are reused, instead of new files being filled
 * with zeroes.
 */
class ReusedSegmentsTest {
    private static final LogOptions OPTIONS = new LogOptions(8 << 10, 64 << 10, 1 << 10);
    private static final int LATE = 2;

    @TempDir
    Path dir;

    private final PowerCutDisk disk = new PowerCutDisk();
    private long written;

    @Test
    void severalReturnedSegmentsAreReused() throws Exception {
        try (SharedLog log = letGoOfMany()) {
            Set<Object> freed = settled();
            assertThat(freed).hasSizeGreaterThan(1);
            for (int i = 0; i < 4; i++) {
                writeSegment(log);
            }
            Awaitility.await().untilAsserted(() -> assertThat(keys("*.wal")).containsAll(freed));
        }
    }

    @Test
    void allButOneAreDeletedWhenTheDiskIsFull() throws Exception {
        try (SharedLog log = letGoOfMany()) {
            assertThat(settled()).hasSizeGreaterThan(1);
            disk.usable = 100;
            assertThatThrownBy(() -> {
                        while (true) {
                            writeSegment(log);
                        }
                    })
                    .isInstanceOf(LogFullException.class);
            assertThat(settled()).hasSizeLessThanOrEqualTo(1);
        }
    }

    private SharedLog letGoOfMany() throws Exception {
        SharedLog log = SharedLog.open(dir, OPTIONS, disk);
        log.writeGroup(1, LogModel.local(1), true, List.of(), List.of());
        log.writeGroup(LATE, LogModel.local(LATE), true, List.of(), List.of());
        log.append(LATE, 1, 1, (byte) 0, new byte[100]);
        for (int i = 0; i < 6; i++) {
            writeSegment(log);
        }
        log.release(1, written);
        log.release(LATE, 1);
        log.seal().run();
        // A sync returns the segments that the previous one has made unnecessary.
        log.append(1, ++written, 1, (byte) 0, new byte[100]);
        log.seal().run();
        Awaitility.await().until(() -> keys("*.free").size() > 1);
        return log;
    }

    /** The remaining files, once the thread has finished its work. */
    private Set<Object> settled() {
        AtomicReference<Set<Object>> last = new AtomicReference<>(Set.of(dir));
        Awaitility.await().pollInterval(Duration.ofMillis(100)).until(() -> {
            boolean isIdle = disk.isSupplyIdle();
            Set<Object> now = keys("*.free");
            return now.equals(last.getAndSet(now)) && isIdle;
        });
        return last.get();
    }

    private void writeSegment(SharedLog log) throws IOException {
        for (int bytes = 0; bytes < OPTIONS.segmentBytes(); bytes += 600) {
            log.append(1, ++written, 1, (byte) 0, new byte[500]);
            log.seal().run();
        }
    }

    /** Identifies files independently of their names. */
    private Set<Object> keys(String names) throws IOException {
        Set<Object> keys = new HashSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(dir, names)) {
            for (Path file : files) {
                try {
                    keys.add(Files.readAttributes(file, BasicFileAttributes.class)
                            .fileKey());
                } catch (NoSuchFileException gone) {
                    // Deleted or renamed since it was listed.
                }
            }
        }
        return keys;
    }
}
