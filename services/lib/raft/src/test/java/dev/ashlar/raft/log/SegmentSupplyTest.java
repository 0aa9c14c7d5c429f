package dev.ashlar.raft.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Whatever delays the next segment, a writer of the log never waits for ever. */
@Timeout(60)
@Tag("slow")
class SegmentSupplyTest {
    private static final Runnable NOTHING = () -> {};

    @TempDir
    Path dir;

    /** Runs whenever bytes of a segment that is being prepared are written. */
    private final AtomicReference<Runnable> fault = new AtomicReference<>(NOTHING);

    private SharedLog log;
    private long last;

    private final Disk disk = new Disk() {
        @Override
        void write(Path file, FileChannel channel, ByteBuffer bytes, long at) throws IOException {
            if (file.toString().endsWith(".tmp")) {
                fault.get().run();
            }
            super.write(file, channel, bytes, at);
        }
    };

    @BeforeEach
    void open() throws IOException {
        log = SharedLog.open(dir, new LogOptions(8 << 10, 64 << 10, 0), disk);
        log.writeGroup(1, LogModel.local(1), true, List.of(), List.of());
    }

    /** The log's thread creates files until the log is closed. */
    @AfterEach
    void close() throws IOException {
        log.close();
    }

    @Test
    void anIdleLogNoticesThatItsDiskHasFilledUp() throws IOException {
        AtomicLong usableBytes = new AtomicLong(15_000_000);
        try (SharedLog idle = LogCrash.openWithoutSync(
                dir.resolve("idle"), new LogOptions(8 << 10, 64 << 10, 10_000_000), usableBytes::get)) {
            await().until(idle::crowded);
            assertThat(idle.full()).isFalse();

            usableBytes.set(0);

            await().forever().until(idle::full);
        }
    }

    @Test
    void aCheckShowsAFullDiskAtOnce() throws IOException {
        AtomicLong usableBytes = new AtomicLong(15_000_000);
        try (SharedLog idle = LogCrash.openWithoutSync(
                dir.resolve("idle"), new LogOptions(8 << 10, 64 << 10, 10_000_000), usableBytes::get)) {
            await().until(idle::crowded);
            idle.checkDiskSpace();
            assertThat(idle.full()).isFalse();

            usableBytes.set(0);
            idle.checkDiskSpace();

            assertThat(idle.full()).isTrue();
            usableBytes.set(15_000_000);
            await().until(() -> !idle.full());
        }
    }

    @Test
    void aDiskThatHangsRefusesEntriesUntilItAnswers() throws Exception {
        fault.set(() -> {
            synchronized (fault) {
                while (fault.get() != NOTHING) {
                    try {
                        fault.wait();
                    } catch (InterruptedException e) {
                        throw new AssertionError(e);
                    }
                }
            }
        });
        assertThatThrownBy(this::fill).isInstanceOf(LogFullException.class);
        assertThat(log.full()).isTrue();
        log.writeTerm(1, 2, "a vote has room");

        synchronized (fault) {
            fault.set(NOTHING);
            fault.notifyAll();
        }
        Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> !log.full());
        log.append(1, last + 1, 2, (byte) 0, new byte[500]);
        log.seal().run();
    }

    @Test
    void anErrorOfItsThreadReachesTheWriter() throws IOException {
        fault.set(() -> {
            throw new OutOfMemoryError("planted");
        });
        assertThatThrownBy(this::fill)
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("cannot prepare a log segment")
                .hasMessageContaining("planted");
    }

    /** The operating system may use another language. */
    @Test
    void aFullDiskIsRecognizedByItsFreeSpace() {
        IOException german = new IOException("Auf dem Gerät ist kein Speicherplatz mehr verfügbar");
        PowerCutDisk other = new PowerCutDisk();
        assertThat(isFull(other, german)).isFalse();
        other.usable = 1_000;
        assertThat(isFull(other, german)).isTrue();
        other.usable = Long.MAX_VALUE;
        assertThat(isFull(other, new IOException("Disk quota exceeded"))).isTrue();
    }

    private boolean isFull(Disk of, IOException failure) {
        try {
            return of.noSpace(dir, failure, 8 << 10);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void fill() throws IOException {
        while (last < 1_000) {
            log.append(1, last + 1, 1, (byte) 0, new byte[500]);
            last++;
            log.seal().run();
        }
    }
}
