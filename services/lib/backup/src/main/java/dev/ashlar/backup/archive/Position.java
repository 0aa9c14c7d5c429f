package dev.ashlar.backup.archive;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * A place in the log of a shard: the index of an entry, with its term and CRC-32C. Those two tell the histories apart
 * that begin when old copies of all disks return.
 *
 * @param term 0 when the store no longer had the entry
 */
public record Position(long index, int term, int crc) {
    public static Position unknown(long index) {
        return new Position(index, 0, 0);
    }

    /** Whether two positions with the same index are known to be of different entries. */
    public boolean contradicts(Position other) {
        return index == other.index && term != 0 && other.term != 0 && !equals(other);
    }

    void write(DataOutputStream out) throws IOException {
        out.writeLong(index);
        out.writeInt(term);
        out.writeInt(crc);
    }

    static Position read(DataInputStream in) throws IOException {
        return new Position(in.readLong(), in.readInt(), in.readInt());
    }
}
