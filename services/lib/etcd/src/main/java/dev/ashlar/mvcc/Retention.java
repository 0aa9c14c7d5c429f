package dev.ashlar.mvcc;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

import dev.ashlar.etcd.proto.KeyspaceCounters;
import dev.ashlar.etcd.proto.RetentionMark;
import dev.ashlar.etcd.proto.RetentionMarks;

/**
 * Automatic compaction for a keyspace whose clients might never compact it. Periodic marks record the time, the
 * revision and the bytes written, and so show which revisions are old by age, number or size. The marks are stored in a
 * row of the keyspace, so every replica compacts at the same entry of the log, and a restart changes nothing. Applying
 * thread only.
 */
public final class Retention {
    /** The history that is kept: the newest changes within all three limits, and up to a quarter more. */
    public record Window(long ageMs, long revisions, long bytes) {
        /** The window of the keyspace {@code default}. */
        public static final Window DEFAULT = new Window(3_600_000, 1_000_000, 512L << 20);
    }

    /**
     * A new mark is due after a quarter of any limit of the window. Each compaction reads all older versions, so few
     * marks are better.
     */
    private static final int PARTS = 4;

    private final Table.Changing table;
    private final RowKeys rows;
    private final Window window;
    private final Deque<RetentionMark> marks = new ArrayDeque<>();

    Retention(Keyspace keyspace, Window window) throws IOException {
        this.table = keyspace.command;
        this.rows = keyspace.rows;
        this.window = window;
        Optional<byte[]> row = table.get(rows.marks());
        if (row.isPresent()) {
            marks.addAll(RetentionMarks.parseFrom(row.get()).getMarksList());
        }
    }

    /**
     * Returns the revision to compact to, each only once; 0 for none. While the last compaction is being cleaned up,
     * the next one waits: it would start at the first key again, and under steady writes the last keys would never be
     * reached.
     */
    long due(KeyspaceCounters counters, long nowMs) {
        boolean isMarked =
                hasNewRevisions(counters) && (marks.isEmpty() || isOlder(marks.getLast(), PARTS, counters, nowMs));
        if (isMarked) {
            marks.add(RetentionMark.newBuilder()
                    .setAtMs(nowMs)
                    .setRevision(counters.getRevision())
                    .setChangedBytes(counters.getChangedBytes())
                    .build());
        }
        long old = 0;
        while (!counters.getCleaning() && !marks.isEmpty() && isOlder(marks.element(), 1, counters, nowMs)) {
            old = marks.remove().getRevision();
        }
        if (isMarked || old != 0) {
            table.put(
                    rows.marks(),
                    RetentionMarks.newBuilder().addAllMarks(marks).build().toByteArray());
        }
        return old > counters.getCompacted() ? old : 0;
    }

    /** When {@link #due} has something to do if no key changes; {@link Long#MAX_VALUE} for never. */
    long nextMs(KeyspaceCounters counters) {
        if (marks.isEmpty()) {
            return hasNewRevisions(counters) ? 0 : Long.MAX_VALUE;
        }
        long markMs = hasNewRevisions(counters) ? marks.getLast().getAtMs() + window.ageMs() / PARTS : Long.MAX_VALUE;
        return Math.min(markMs, marks.element().getAtMs() + window.ageMs());
    }

    private boolean hasNewRevisions(KeyspaceCounters counters) {
        long known = marks.isEmpty() ? Keyspace.FIRST_REVISION : marks.getLast().getRevision();
        return counters.getRevision() > Math.max(known, counters.getCompacted());
    }

    private boolean isOlder(RetentionMark mark, int part, KeyspaceCounters now, long nowMs) {
        return nowMs - mark.getAtMs() >= window.ageMs() / part
                || now.getRevision() - mark.getRevision() >= window.revisions() / part
                || now.getChangedBytes() - mark.getChangedBytes() >= window.bytes() / part;
    }
}
