package dev.ashlar.raft.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

import io.vertx.core.buffer.Buffer;

import dev.ashlar.common.backup.BackupException;
import dev.ashlar.raft.SnapshotFiles;

/**
 * A snapshot as one stream of bytes in the {@link SnapshotWire} format, for an archive or a backup. Both methods block.
 */
public final class SnapshotStream {
    private static final int SLICE_BYTES = 64 << 10;

    private SnapshotStream() {}

    public static void write(SnapshotFiles snapshot, OutputStream out) throws IOException {
        byte[] slice = new byte[SLICE_BYTES];
        new SnapshotSender(bytes -> copy(bytes, slice, out), new LongAdder()).send(snapshot, Optional.empty());
    }

    private static void copy(Buffer bytes, byte[] slice, OutputStream out) throws IOException {
        for (int at = 0; at < bytes.length(); at += slice.length) {
            int count = Math.min(slice.length, bytes.length() - at);
            bytes.getBytes(at, at + count, slice);
            out.write(slice, 0, count);
        }
    }

    /** Verifies the files of a snapshot, and writes them into an empty directory. */
    public static void read(InputStream in, Path directory) throws IOException {
        read(in, directory, 0);
    }

    /** @param freeBytesMin disk space that must remain free */
    public static void read(InputStream in, Path directory, long freeBytesMin) throws IOException {
        SpaceLimit limit = SpaceLimit.of(directory, freeBytesMin);
        try {
            new SnapshotReceiver(in, new SnapshotDirectory(directory), new LongAdder(), limit).receive();
        } catch (ProtocolException damaged) {
            throw new BackupException(damaged.getMessage() + ": the backup is damaged");
        }
    }
}
