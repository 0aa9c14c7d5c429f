package dev.ashlar.raft.transport;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Receiving a snapshot leaves a reserve of free disk space, which every group of the process needs (S9). */
class SnapshotOnASmallDiskTest {
    private static final int CHUNK_BYTES = 1_000;
    private static final int CHUNKS = 10;
    private static final long FREE_BYTES_MIN = 5_000;

    @TempDir
    Path into;

    private final LongAdder received = new LongAdder();
    private long diskBytes;
    private long leastFree;

    @BeforeEach
    void roomForTheFileAndTheReserve() {
        diskBytes = CHUNK_BYTES * CHUNKS + FREE_BYTES_MIN;
        leastFree = diskBytes;
    }

    @Test
    void aSnapshotThatJustFitsIsReceived() throws IOException {
        assertThat(receive()).isEqualTo(7);
        assertThat(leastFree).isEqualTo(FREE_BYTES_MIN + CHUNK_BYTES);
    }

    @Test
    void aFileThatWouldLeaveTooLittleSpaceIsNotBegun() {
        diskBytes--;
        assertThatThrownBy(this::receive)
                .isInstanceOfSatisfying(NoDiskSpaceException.class, noRoom -> assertThat(noRoom.neededBytes())
                        .isEqualTo(diskBytes + 1));
        assertThat(received.sum()).isZero();
        assertThat(into).isEmptyDirectory();
    }

    @Test
    void theStreamEndsWhenOtherWritersUseUpTheSpace() {
        assertThatThrownBy(() -> receive(() -> {
                    diskBytes -= received.sum() == 4 * CHUNK_BYTES ? 1 : 0;
                    return usable();
                }))
                .isInstanceOf(NoDiskSpaceException.class);
        assertThat(received.sum()).isEqualTo(4 * CHUNK_BYTES);
        assertThat(into).isEmptyDirectory();
    }

    /** Regression: a snapshot that would fit was refused, because files of an earlier one still used the space. */
    @Test
    void filesMissingInANewerSnapshotAreDeletedFirst() throws IOException {
        SnapshotDirectory directory = new SnapshotDirectory(into);
        Buffer first = SnapshotWire.origin(1).appendBuffer(snapshot(SnapshotWire.LASTING_FILE, "000001.sst"));
        Buffer second = SnapshotWire.origin(1).appendBuffer(snapshot(SnapshotWire.LASTING_FILE, "000002.sst"));
        receive(first, directory, this::usable);
        assertThat(receive(second, directory, this::usable)).isEqualTo(7);
        assertThat(into).isDirectoryNotContaining("glob:**000001.sst");
        assertThat(leastFree).isEqualTo(FREE_BYTES_MIN + CHUNK_BYTES);
    }

    private long receive() throws IOException {
        return receive(this::usable);
    }

    private long receive(LongSupplier usable) throws IOException {
        return receive(snapshot(SnapshotWire.FILE, "000001.sst"), new SnapshotDirectory(into), usable);
    }

    private long receive(Buffer stream, SnapshotDirectory directory, LongSupplier usable) throws IOException {
        return new SnapshotReceiver(
                        new ByteArrayInputStream(stream.getBytes()),
                        directory,
                        received,
                        new SpaceLimit(usable, FREE_BYTES_MIN))
                .receive();
    }

    private long usable() {
        try (Stream<Path> files = Files.list(into)) {
            long used = 0;
            for (Path file : files.toList()) {
                used += Files.size(file);
            }
            leastFree = Math.min(leastFree, diskBytes - used);
            return diskBytes - used;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** A stream with one file of ten chunks, at index 7. */
    private static Buffer snapshot(byte type, String name) throws IOException {
        byte[] data = new byte[CHUNK_BYTES];
        CRC32C crc = new CRC32C();
        Buffer stream = SnapshotWire.file(type, name, CHUNK_BYTES * CHUNKS);
        for (int i = 0; i < CHUNKS; i++) {
            crc.update(data);
            stream.appendBuffer(SnapshotWire.record(SnapshotWire.CHUNK, data));
        }
        return stream.appendBuffer(SnapshotWire.fileEnd((int) crc.getValue()))
                .appendBuffer(SnapshotWire.done(7, 1, CHUNK_BYTES * CHUNKS));
    }
}
