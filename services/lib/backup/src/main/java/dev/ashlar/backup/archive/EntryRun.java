package dev.ashlar.backup.archive;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;

/** Consecutive entries of a shard, and the position that they follow. */
public record EntryRun(Position after, List<ArchivedEntry> entries) {
    private static final String LABEL = "entries";

    public Position end() {
        return at(after.index() + entries.size());
    }

    /** The position at an index from that of {@link #after} to that of {@link #end}. */
    public Position at(long index) {
        return index == after.index()
                ? after
                : entries.get((int) (index - after.index() - 1)).at(index);
    }

    /** The body of a store's response. */
    public byte[] encode() {
        return Envelope.seal(LABEL, bytes(), this::write);
    }

    /** The encoded size, rounded up. */
    int bytes() {
        return Mark.BYTES + entries.stream().mapToInt(ArchivedEntry::bytes).sum();
    }

    public static EntryRun decode(byte[] bytes) throws ArchiveException {
        return Envelope.open(LABEL, bytes, EntryRun::read);
    }

    void write(DataOutputStream out) throws IOException {
        after.write(out);
        Envelope.writeList(out, entries, ArchivedEntry::write);
    }

    static EntryRun read(DataInputStream in) throws IOException {
        return new EntryRun(Position.read(in), Envelope.readList(in, ArchivedEntry::read));
    }
}
