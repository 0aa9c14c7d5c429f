package dev.ashlar.raft.state;

import java.util.OptionalLong;

/**
 * Range of rows whose garbage is estimated and compacted apart from other rows, such as a keyspace.
 *
 * @param rows the range that a compaction rewrites
 * @param measured the part of {@code rows} whose files are compared with {@code liveBytes}
 * @param liveBytes uncompressed size of the existing rows in {@code measured}; empty if the state machine does not count it
 */
public record Region(Span rows, Span measured, OptionalLong liveBytes) {
    /** The rows from {@code low} (inclusive) to {@code high} (exclusive). */
    @SuppressWarnings("ArrayRecordComponent") // Equal only to itself.
    public record Span(byte[] low, byte[] high) {}

    /** All rows of a database. The first byte of a row is its type, which is a letter. */
    static final Region ALL = uncounted(new Span(new byte[] {0}, new byte[] {(byte) 0xff}));

    /** A region whose rows were all deleted. */
    public static Region deleted(Span rows) {
        return new Region(rows, rows, OptionalLong.of(0));
    }

    /** A region whose garbage can only be estimated from the number of tombstones. */
    public static Region uncounted(Span rows) {
        return new Region(rows, rows, OptionalLong.empty());
    }
}
