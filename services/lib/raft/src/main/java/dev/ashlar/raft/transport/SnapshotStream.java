package dev.ashlar.raft.transport;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

import dev.ashlar.raft.SnapshotFiles;

/** A snapshot as one stream of bytes in the {@link SnapshotWire} format, for an archive. Both methods block. */
public final class SnapshotStream {
    private SnapshotStream() {}

    public static void write(SnapshotFiles snapshot, OutputStream out) throws IOException {
        new SnapshotSender(bytes -> out.write(bytes.getBytes()), new LongAdder()).send(snapshot, Optional.empty());
    }

    /** Verifies the files of a snapshot, and writes them into an empty directory. */
    public static void read(InputStream in, Path directory) throws IOException {
        SpaceLimit limit = SpaceLimit.of(directory, 0);
        new SnapshotReceiver(in, new SnapshotDirectory(directory), new LongAdder(), limit).receive();
    }
}
