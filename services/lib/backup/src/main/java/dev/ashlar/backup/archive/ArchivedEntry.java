package dev.ashlar.backup.archive;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.zip.CRC32C;

/** A committed entry, with the type and payload that it has in the log of a store. */
@SuppressWarnings("ArrayRecordComponent") // Entries are compared by their positions.
public record ArchivedEntry(int term, byte type, byte[] payload) {
    /** Size of the fields before the payload. */
    private static final int HEADER_BYTES = 9;

    public Position at(long index) {
        CRC32C crc = new CRC32C();
        crc.update(type);
        crc.update(payload);
        return new Position(index, term, (int) crc.getValue());
    }

    public int bytes() {
        return HEADER_BYTES + payload.length;
    }

    void write(DataOutputStream out) throws IOException {
        out.writeInt(term);
        out.writeByte(type);
        out.writeInt(payload.length);
        out.write(payload);
    }

    static ArchivedEntry read(DataInputStream in) throws IOException {
        int term = in.readInt();
        byte type = in.readByte();
        byte[] payload = new byte[Envelope.count(in)];
        in.readFully(payload);
        return new ArchivedEntry(term, type, payload);
    }
}
