package dev.ashlar.common.backup;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Reads the records of a snapshot stream, one after another into one buffer. A record is: u8 type, u32 length of the
 * payload, u32 CRC-32C of type, length and payload, payload. The Raft transport's {@code SnapshotWire} describes the
 * payloads.
 */
public class SnapshotRecords {
    public static final byte FILE = 'F';
    public static final byte CHUNK = 'C';
    public static final byte FILE_END = 'E';
    public static final byte DONE = 'D';
    public static final int PAYLOAD_BYTES_MAX = 256 << 10;

    private final DataInputStream in;
    private final byte[] payload = new byte[PAYLOAD_BYTES_MAX];
    private int length;
    private int payloadCrc;

    public SnapshotRecords(InputStream in) {
        this.in = new DataInputStream(in);
    }

    /** The CRC of a record, from that of its payload. */
    public static int crc(byte type, int length, int payloadCrc) {
        byte[] head =
                ByteBuffer.allocate(1 + Integer.BYTES).put(type).putInt(length).array();
        return Crc32c.concatenated(Crc32c.of(head, head.length), payloadCrc, length);
    }

    /** Reads and verifies the next record, and returns its type. */
    public final byte next() throws IOException {
        return next(true);
    }

    private byte next(boolean readsChunk) throws IOException {
        byte type = in.readByte();
        length = in.readInt();
        int crc = in.readInt();
        if (length < 0 || length > payload.length) {
            throw damaged("record of " + (length & 0xffffffffL) + " bytes");
        }
        if (type == CHUNK && !readsChunk) {
            in.skipNBytes(length);
            return type;
        }
        in.readFully(payload, 0, length);
        payloadCrc = Crc32c.of(payload, length);
        if (crc(type, length, payloadCrc) != crc) {
            throw damaged("wrong checksum of a record");
        }
        return type;
    }

    protected IOException damaged(String reason) {
        return new BackupException(reason + ": the backup is damaged");
    }

    /** The payload of the last record. The next record overwrites it. */
    public final ByteBuffer payload() {
        return ByteBuffer.wrap(payload, 0, length);
    }

    public final String text() {
        return new String(payload, 0, length, StandardCharsets.US_ASCII);
    }

    /** Extends the CRC of a file by the payload of the last record. */
    public final int extend(int fileCrc) {
        return Crc32c.concatenated(fileCrc, payloadCrc, length);
    }

    /**
     * Reads a whole stream without keeping its files, and checks their number and size.
     *
     * @param readsData whether to check the files' CRCs too. Otherwise their data is skipped
     */
    public final void check(boolean readsData) throws IOException {
        int files = 0;
        long bytes = 0;
        byte type = next();
        for (; type == FILE; type = next(), files++) {
            int crc = 0;
            for (type = next(readsData); type == CHUNK; type = next(readsData)) {
                crc = extend(crc);
                bytes += length;
            }
            if (type != FILE_END
                    || length != Integer.BYTES
                    || (readsData && payload().getInt() != crc)) {
                throw damaged("wrong checksum of a file");
            }
        }
        if (type != DONE
                || length != 20
                || payload().getInt(8) != files
                || payload().getLong(12) != bytes) {
            throw damaged("a shard lacks files");
        }
    }
}
