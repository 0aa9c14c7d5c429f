package dev.ashlar.raft.transport;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/**
 * Receives a snapshot stream and writes its files. Blocks; buffers one chunk at a time. Each file is synced and verified
 * while the next one arrives. On success every file is complete, verified and synced. Fails when the disk would become
 * too full, and then deletes all files.
 */
final class SnapshotReceiver {
    private final SnapshotWire.Reader in;
    private final SnapshotDirectory into;
    private final LongAdder receivedBytes;
    private final SpaceLimit limit;
    private final Set<String> names = new HashSet<>();
    /** The check of the last complete file. While it runs, only the check changes {@link #into}. */
    private FileCheck check = FileCheck.NONE;

    private boolean receiving;
    private long totalBytes;

    private record Announced(String name, long bytes) {}

    SnapshotReceiver(InputStream in, SnapshotDirectory into, LongAdder receivedBytes, SpaceLimit limit) {
        this.in = new SnapshotWire.Reader(in);
        this.into = into;
        this.receivedBytes = receivedBytes;
        this.limit = limit;
    }

    /** Receives the files and returns the applied index of the snapshot. */
    long receive() throws IOException {
        into.begin();
        try {
            long index;
            try {
                index = receiveFiles();
            } finally {
                // A damaged file replaces a failure of the stream, so that the next stream comes from another sender.
                check.await();
            }
            into.keepOnly(names);
            sync(into.path());
            return index;
        } catch (NoDiskSpaceException e) {
            into.clear();
            throw e;
        } catch (IOException | RuntimeException e) {
            into.keepImmutable();
            throw e;
        }
    }

    private long receiveFiles() throws IOException {
        while (true) {
            byte type = in.next();
            switch (type) {
                case SnapshotWire.ORIGIN ->
                    into.from(fixed(in.payload().remaining() == 8 && names.isEmpty())
                            .getLong());
                case SnapshotWire.KEPT_FILE -> keepFile();
                case SnapshotWire.FILE, SnapshotWire.LASTING_FILE -> receiveFile(type);
                case SnapshotWire.DONE -> {
                    return done();
                }
                default -> throw unexpected(type);
            }
        }
    }

    private void keepFile() throws IOException {
        check.await();
        Announced file = announced();
        if (!into.has(file.name, file.bytes)) {
            throw new ProtocolException("file " + file.name + " is missing in this directory");
        }
        totalBytes += file.bytes;
    }

    private void receiveFile(byte type) throws IOException {
        if (!receiving) {
            receiving = true;
            into.keepOnly(names);
        }
        Announced announced = announced();
        // CREATE_NEW rejects duplicate names and existing links.
        FileChannel file = FileChannel.open(
                into.path().resolve(announced.name), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try {
            receiveData(announced, file);
            check.await();
            check = FileCheck.start(() -> complete(announced, file, type == SnapshotWire.LASTING_FILE));
        } catch (IOException | RuntimeException e) {
            try (file) {
                throw e;
            }
        }
    }

    /** Runs on the thread of a check. Syncs through the writing channel, since another one may miss a failed write. */
    private void complete(Announced announced, FileChannel file, boolean isImmutable) throws IOException {
        try (file) {
            file.force(true);
        }
        into.verify(announced.name);
        if (isImmutable) {
            into.addImmutable(announced.name, announced.bytes);
        }
    }

    private Announced announced() throws IOException {
        if (names.size() == TransportLimits.SNAPSHOT_FILES_MAX) {
            throw new ProtocolException("more than " + TransportLimits.SNAPSHOT_FILES_MAX + " files");
        }
        long length = fixed(in.text().length() >= 8).getLong();
        String name = in.text().substring(8);
        SnapshotWire.checkName(name);
        if (length < 0 || length > TransportLimits.SNAPSHOT_FILE_BYTES_MAX) {
            throw new ProtocolException("file of " + length + " bytes");
        }
        if (!names.add(name)) {
            throw new ProtocolException("duplicate file " + name);
        }
        return new Announced(name, length);
    }

    private void receiveData(Announced announced, FileChannel file) throws IOException {
        long left = announced.bytes;
        int crc = 0;
        while (left > 0) {
            limit.check(totalBytes, left);
            expect(SnapshotWire.CHUNK);
            ByteBuffer data = in.payload();
            int count = data.remaining();
            if (count == 0 || count > left) {
                throw new ProtocolException("chunk of " + count + " bytes, but only " + left + " are left");
            }
            crc = in.extend(crc);
            while (data.hasRemaining()) {
                file.write(data);
            }
            left -= count;
            totalBytes += count;
            receivedBytes.add(count);
        }
        expect(SnapshotWire.FILE_END);
        if (fixed(in.payload().remaining() == 4).getInt() != crc) {
            throw new ProtocolException("wrong checksum of file " + announced.name);
        }
    }

    private long done() throws IOException {
        ByteBuffer payload = fixed(in.payload().remaining() == 20);
        long index = payload.getLong();
        if (payload.getInt() != names.size() || payload.getLong() != totalBytes) {
            throw new ProtocolException("the snapshot is incomplete");
        }
        return index;
    }

    private ByteBuffer fixed(boolean wellFormed) throws ProtocolException {
        if (!wellFormed) {
            throw new ProtocolException("malformed record");
        }
        return in.payload();
    }

    private void expect(byte type) throws IOException {
        byte next = in.next();
        if (next != type) {
            throw unexpected(next);
        }
    }

    private IOException unexpected(byte type) {
        return type == SnapshotWire.FAILED
                ? new IOException("the peer reports: " + Handshake.shorten(in.text()))
                : new ProtocolException("unexpected record of type " + (type & 0xff));
    }

    private static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
