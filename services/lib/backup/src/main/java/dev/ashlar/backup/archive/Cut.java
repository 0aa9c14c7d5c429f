package dev.ashlar.backup.archive;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;

/**
 * The marks of all shards from one poll. A cut has every write that was acknowledged before {@code askedMs}, and none
 * that was sent after {@code answeredMs}. Both times are of the archiver's clock.
 */
public record Cut(long askedMs, long answeredMs, List<Mark> marks) {
    /** A recovery has every write that was acknowledged this long before its target. */
    public static final long PRECISION_MS = 2_000;

    /** The latest target that this cut recovers. The earliest is {@link #answeredMs}. */
    public long untilMs() {
        return askedMs + PRECISION_MS;
    }

    void write(DataOutputStream out) throws IOException {
        out.writeLong(askedMs);
        out.writeLong(answeredMs);
        Envelope.writeList(out, marks, Mark::write);
    }

    static Cut read(DataInputStream in) throws IOException {
        return new Cut(in.readLong(), in.readLong(), Envelope.readList(in, Mark::read));
    }
}
