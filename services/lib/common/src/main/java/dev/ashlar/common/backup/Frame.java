package dev.ashlar.common.backup;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

import dev.ashlar.common.Limits;

/**
 * Frame of a backup: a type, a payload, and a CRC-32C over type, length and payload.
 *
 * @param type one of the constants
 * @param bytes begins with the payload. Readers and writers reuse this array for the next frame, since a native image
 *     takes each large array from the operating system
 * @param length of the payload
 */
@SuppressWarnings("ArrayRecordComponent") // Frames are never compared.
record Frame(byte type, byte[] bytes, int length) {
    static final byte HEADER = 'C';
    static final byte SHARD = 'S';
    static final byte ITEMS = 'I';
    static final byte SHARD_END = 'E';
    static final byte MANIFEST = 'M';
    static final byte END = 'Z';

    /** Writes the fields of a payload. The stream is in memory and does not fail. */
    @FunctionalInterface
    interface Fields {
        void write(DataOutputStream out) throws IOException;
    }

    static Frame of(byte type, Fields fields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            fields.write(out);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return new Frame(type, bytes.toByteArray(), bytes.size());
    }

    void writeTo(OutputStream out) throws IOException {
        writeTo(out, crc());
    }

    private void writeTo(OutputStream out, int crc) throws IOException {
        out.write(head());
        out.write(bytes, 0, length);
        out.write(ByteBuffer.allocate(Integer.BYTES).putInt(crc).array());
    }

    /** Reader of consecutive frames. A frame is valid until the next one is read. */
    static final class Reader {
        private final DataInputStream in;
        private byte[] buffer = new byte[0];
        private int crc;
        private long fingerprint;

        Reader(InputStream in) {
            this.in = new DataInputStream(in);
        }

        /** Throws a {@link BackupException} when the input ends within the frame, or its checksum is wrong. */
        Frame next() throws IOException {
            try {
                byte type = in.readByte();
                int length = in.readInt();
                if (length < 0 || length > Limits.BACKUP_FRAME_BYTES_MAX) {
                    throw new BackupException("a frame cannot have " + length + " bytes: the backup is damaged");
                }
                if (length > buffer.length) {
                    buffer = new byte[length];
                }
                in.readFully(buffer, 0, length);
                Frame frame = new Frame(type, buffer, length);
                crc = in.readInt();
                if (crc != frame.crc()) {
                    throw new BackupException("a frame's checksum does not match: the backup is damaged");
                }
                fingerprint = 31 * fingerprint + crc;
                return frame;
            } catch (EOFException cut) {
                throw new BackupException("the backup ends too early: it was interrupted");
            }
        }

        long fingerprint() {
            return fingerprint;
        }

        /** As {@link #next}, and writes the frame with the checksum that it came with. */
        Frame copyNext(OutputStream out) throws IOException {
            Frame frame = next();
            frame.writeTo(out, crc);
            return frame;
        }
    }

    boolean hasPayload(byte[] payload) {
        return Arrays.equals(bytes, 0, length, payload, 0, payload.length);
    }

    private byte[] head() {
        return ByteBuffer.allocate(1 + Integer.BYTES).put(type).putInt(length).array();
    }

    private int crc() {
        CRC32C crc = new CRC32C();
        crc.update(head());
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    /** Reads the fields of a payload. */
    @FunctionalInterface
    interface Parser<T> {
        T read(ByteBuffer fields) throws BackupException;
    }

    /** Fails unless the parser reads exactly the payload. */
    <T> T parse(Parser<T> parser) throws BackupException {
        ByteBuffer fields = ByteBuffer.wrap(bytes, 0, length);
        try {
            T parsed = parser.read(fields);
            if (fields.hasRemaining()) {
                throw malformed();
            }
            return parsed;
        } catch (BufferUnderflowException cut) {
            throw malformed();
        }
    }

    BackupException malformed() {
        return new BackupException("a frame of type '" + (char) type + "' is malformed: the backup is damaged");
    }
}
