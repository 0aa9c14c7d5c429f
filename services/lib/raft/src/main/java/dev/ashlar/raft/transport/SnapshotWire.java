package dev.ashlar.raft.transport;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

import io.vertx.core.buffer.Buffer;

import dev.ashlar.common.backup.Crc32c;
import dev.ashlar.common.backup.SnapshotRecords;

/**
 * The {@linkplain SnapshotRecords records} of a snapshot stream.
 *
 * <p>{@code Q} request: i32 group · {@code F} file: i64 length, name · {@code C} chunk: data · {@code E} end of a file:
 * u32 CRC32C of its data · {@code D} done: i64 applied index, i32 number of files, i64 total bytes · {@code X} failed:
 * reason.
 *
 * <p>The request of a peer follows {@code H} held files: i64 origin, names with a line feed after each.
 * The response then begins with {@code O} origin: i64. An immutable file is {@code L} instead of {@code F}. A held file
 * that is part of the snapshot is {@code K} kept, with the same payload as {@code F} and no data. All {@code K} come
 * before the first file: the receiver can delete every other held file.
 */
final class SnapshotWire {
    static final byte REQUEST = 'Q';
    static final byte FILE = SnapshotRecords.FILE;
    static final byte CHUNK = SnapshotRecords.CHUNK;
    static final byte FILE_END = SnapshotRecords.FILE_END;
    static final byte DONE = SnapshotRecords.DONE;
    static final byte FAILED = 'X';
    static final byte HELD = 'H';
    static final byte ORIGIN = 'O';
    static final byte LASTING_FILE = 'L';
    static final byte KEPT_FILE = 'K';

    private static final int HEADER_BYTES = 9;

    /** Plain file names: no separators and no leading dot, hence neither {@code .} nor {@code ..}. */
    private static final Pattern NAME =
            Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]{0," + (TransportLimits.FILE_NAME_BYTES_MAX - 1) + "}");

    /** Receives the records, in order. */
    interface Output {
        /** May block until the other side has received earlier records. */
        void write(Buffer bytes) throws IOException;
    }

    private SnapshotWire() {}

    static Buffer request(int groupId) {
        return record(REQUEST, ByteBuffer.allocate(4).putInt(groupId).array());
    }

    static Buffer origin(long origin) {
        return record(ORIGIN, ByteBuffer.allocate(8).putLong(origin).array());
    }

    /** @param type {@link #FILE}, {@link #LASTING_FILE} or {@link #KEPT_FILE} */
    static Buffer file(byte type, String name, long length) throws IOException {
        checkName(name);
        byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
        return record(
                type,
                ByteBuffer.allocate(8 + bytes.length).putLong(length).put(bytes).array());
    }

    static Buffer fileEnd(int crc) {
        return record(FILE_END, ByteBuffer.allocate(4).putInt(crc).array());
    }

    static Buffer done(long index, int files, long bytes) {
        return record(
                DONE,
                ByteBuffer.allocate(20)
                        .putLong(index)
                        .putInt(files)
                        .putLong(bytes)
                        .array());
    }

    static Buffer failed(String reason) {
        return record(FAILED, Handshake.shorten(reason).getBytes(StandardCharsets.US_ASCII));
    }

    static Buffer record(byte type, byte[] payload) {
        return record(type, payload, payload.length);
    }

    static Buffer record(byte type, byte[] payload, int length) {
        return record(type, payload, length, Crc32c.of(payload, length));
    }

    static Buffer record(byte type, byte[] payload, int length, int payloadCrc) {
        return Buffer.buffer(HEADER_BYTES + length)
                .appendByte(type)
                .appendInt(length)
                .appendInt(SnapshotRecords.crc(type, length, payloadCrc))
                .appendBytes(payload, 0, length);
    }

    static void checkName(String name) throws ProtocolException {
        if (!NAME.matcher(name).matches()) {
            throw new ProtocolException("'" + Handshake.shorten(name) + "' is not a plain file name");
        }
    }

    /** Reader of a peer's records. */
    static final class Reader extends SnapshotRecords {
        Reader(InputStream in) {
            super(in);
        }

        @Override
        protected IOException damaged(String reason) {
            return new ProtocolException(reason);
        }
    }
}
