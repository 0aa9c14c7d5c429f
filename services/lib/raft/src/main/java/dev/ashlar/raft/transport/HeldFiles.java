package dev.ashlar.raft.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;

import io.vertx.core.buffer.Buffer;

/**
 * Files that a peer already has from an earlier snapshot.
 *
 * @param origin origin of the files, 0 without files
 * @param names plain file names
 */
record HeldFiles(long origin, Set<String> names) {
    private static final int NAMES_BYTES_MAX = TransportLimits.CHUNK_BYTES_MAX - Long.BYTES;

    /**
     * Appends the records with these files to a request. Always at least one record, which also requests a response with
     * the origin.
     */
    void appendTo(Buffer request) {
        StringBuilder text = new StringBuilder();
        for (String name : names) {
            if (text.length() + name.length() + 1 > NAMES_BYTES_MAX) {
                request.appendBuffer(record(text));
                text.setLength(0);
            }
            text.append(name).append('\n');
        }
        request.appendBuffer(record(text));
    }

    private Buffer record(StringBuilder text) {
        byte[] bytes = text.toString().getBytes(StandardCharsets.US_ASCII);
        return SnapshotWire.record(
                SnapshotWire.HELD,
                ByteBuffer.allocate(Long.BYTES + bytes.length)
                        .putLong(origin)
                        .put(bytes)
                        .array());
    }

    /**
     * Reads one of the records.
     *
     * @param names receives the file names of the record
     * @return the origin
     */
    static long read(SnapshotWire.Reader record, Set<String> names) throws IOException {
        if (record.payload().remaining() < Long.BYTES) {
            throw new ProtocolException("malformed record");
        }
        for (String name : record.text().substring(Long.BYTES).split("\n")) {
            if (!name.isEmpty()) {
                SnapshotWire.checkName(name);
                names.add(name);
            }
        }
        if (names.size() > TransportLimits.SNAPSHOT_FILES_MAX) {
            throw new ProtocolException("more than " + TransportLimits.SNAPSHOT_FILES_MAX + " files");
        }
        return record.payload().getLong();
    }
}
