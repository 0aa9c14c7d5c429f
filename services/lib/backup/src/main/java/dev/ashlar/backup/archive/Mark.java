package dev.ashlar.backup.archive;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * The last committed entry of a shard, as its leader has reported it after a read barrier.
 *
 * @param format data format of the cluster
 * @param checkIndex index of the last comparison of replicas that the leader has finished, 0 for none
 * @param checksum checksum of the leader's state at {@code checkIndex}
 */
public record Mark(Position position, int format, long checkIndex, long checksum) {
    /** The encoded size. */
    static final int BYTES = 36;

    private static final String LABEL = "mark";

    public long index() {
        return position.index();
    }

    /** This mark, with what an earlier one knew better. A restarted leader has no checksum for a while. */
    public Mark after(Mark earlier) {
        Mark checked = earlier.checkIndex > checkIndex ? earlier : this;
        return new Mark(position, Math.max(format, earlier.format), checked.checkIndex, checked.checksum);
    }

    /** The body of a store's response. */
    public byte[] encode() {
        return Envelope.seal(LABEL, this::write);
    }

    public static Mark decode(byte[] bytes) throws ArchiveException {
        return Envelope.open(LABEL, bytes, Mark::read);
    }

    void write(DataOutputStream out) throws IOException {
        position.write(out);
        out.writeInt(format);
        out.writeLong(checkIndex);
        out.writeLong(checksum);
    }

    static Mark read(DataInputStream in) throws IOException {
        return new Mark(Position.read(in), in.readInt(), in.readLong(), in.readLong());
    }
}
