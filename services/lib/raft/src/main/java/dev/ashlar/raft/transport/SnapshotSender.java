package dev.ashlar.raft.transport;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

import dev.ashlar.common.backup.Crc32c;
import dev.ashlar.raft.SnapshotFiles;

/** Sends the files of a snapshot as records. Blocks; buffers one chunk at a time. */
final class SnapshotSender {
    /** Each record is a new array, and a native executable maps new pages for each array above 128 KiB. */
    static final int CHUNK_BYTES = 120 << 10;

    private final SnapshotWire.Output out;
    private final LongAdder sentBytes;
    private final byte[] chunk = new byte[CHUNK_BYTES];

    SnapshotSender(SnapshotWire.Output out, LongAdder sentBytes) {
        this.out = out;
        this.sentBytes = sentBytes;
    }

    /** @param held the files that the peer has; empty for a {@link SnapshotStream}, which has no origin */
    void send(SnapshotFiles snapshot, Optional<HeldFiles> held) throws IOException {
        List<String> names = snapshot.names();
        if (names.size() > TransportLimits.SNAPSHOT_FILES_MAX) {
            throw new IOException("snapshot has " + names.size() + " files");
        }
        if (held.isPresent()) {
            out.write(SnapshotWire.origin(snapshot.origin()));
        }
        Set<String> kept = held.filter(files -> files.origin() == snapshot.origin())
                .map(HeldFiles::names)
                .orElse(Set.of());
        long total = 0;
        List<String> missing = new ArrayList<>();
        // Sent first, so that the peer can delete other files and has more space.
        for (String name : names) {
            if (kept.contains(name) && snapshot.isImmutable(name)) {
                long length = Files.size(snapshot.directory().resolve(name));
                total += length;
                out.write(SnapshotWire.file(SnapshotWire.KEPT_FILE, name, length));
            } else {
                missing.add(name);
            }
        }
        total += sendFiles(snapshot, missing, held.isPresent());
        out.write(SnapshotWire.done(snapshot.index(), names.size(), total));
    }

    /**
     * Sends files, and returns their total size. Each is verified while its predecessor is sent, since the checksums of
     * the stream would cover damaged bytes too.
     */
    private long sendFiles(SnapshotFiles snapshot, List<String> names, boolean marksImmutable) throws IOException {
        long total = 0;
        FileCheck check = verify(snapshot, names, 0);
        try {
            for (int i = 0; i < names.size(); i++) {
                check.await();
                check = verify(snapshot, names, i + 1);
                String name = names.get(i);
                boolean immutable = marksImmutable && snapshot.isImmutable(name);
                try (FileChannel file = FileChannel.open(snapshot.directory().resolve(name), StandardOpenOption.READ)) {
                    total += file.size();
                    sendFile(immutable ? SnapshotWire.LASTING_FILE : SnapshotWire.FILE, name, file);
                }
            }
        } finally {
            // Damage matters more than a broken stream, so it replaces that failure.
            check.await();
        }
        return total;
    }

    private static FileCheck verify(SnapshotFiles snapshot, List<String> names, int index) {
        return index < names.size() ? FileCheck.start(() -> snapshot.verify(names.get(index))) : FileCheck.NONE;
    }

    private void sendFile(byte type, String name, FileChannel file) throws IOException {
        long length = file.size();
        out.write(SnapshotWire.file(type, name, length));
        int crc = 0;
        for (long left = length; left > 0; ) {
            int count = (int) Math.min(left, chunk.length);
            ByteBuffer into = ByteBuffer.wrap(chunk, 0, count);
            while (into.hasRemaining()) {
                if (file.read(into) < 0) {
                    throw new EOFException(
                            "file " + name + " was truncated below " + length + " bytes while it was sent");
                }
            }
            int chunkCrc = Crc32c.of(chunk, count);
            crc = Crc32c.concatenated(crc, chunkCrc, count);
            out.write(SnapshotWire.record(SnapshotWire.CHUNK, chunk, count, chunkCrc));
            sentBytes.add(count);
            left -= count;
        }
        out.write(SnapshotWire.fileEnd(crc));
    }
}
