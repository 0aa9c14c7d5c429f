package dev.ashlar.backup.archive;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;

/**
 * Content of a log object.
 *
 * @param runs the entries of each shard since the previous object
 * @param cuts polls without a gap between them, whose entries are all in this object or in earlier ones
 */
public record LogObject(List<EntryRun> runs, List<Cut> cuts) {
    /** Limit of the cuts in one object, and so of the time that it spans. */
    public static final int CUTS_MAX = 300;

    static final long SPAN_MS_MAX = CUTS_MAX * Cut.PRECISION_MS;

    /** The encoded size, rounded up. */
    int bytes() {
        return runs.stream().mapToInt(EntryRun::bytes).sum() + cuts.size() * (runs.size() + 1) * Mark.BYTES;
    }

    void write(DataOutputStream out) throws IOException {
        Envelope.writeList(out, runs, EntryRun::write);
        Envelope.writeList(out, cuts, Cut::write);
    }

    static LogObject read(DataInputStream in) throws IOException {
        return new LogObject(Envelope.readList(in, EntryRun::read), Envelope.readList(in, Cut::read));
    }
}
