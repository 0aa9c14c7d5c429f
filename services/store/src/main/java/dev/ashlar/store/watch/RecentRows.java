package dev.ashlar.store.watch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

import dev.ashlar.store.kv.history.HistoryRows;

/** Cache of a shard's newest history rows, without a gap, up to a size. Belongs to the feed's thread. */
final class RecentRows {
    private final long bytesMax;
    private final Deque<HistoryRows.Row> rows = new ArrayDeque<>();
    private long bytes;

    RecentRows(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    void clear() {
        rows.clear();
        bytes = 0;
    }

    /** Adds rows that follow the cached ones. The first of them may be the last cached one. */
    void add(List<HistoryRows.Row> added) {
        for (HistoryRows.Row row : added) {
            if (rows.isEmpty() || rows.getLast().first() < row.first()) {
                rows.addLast(row);
                bytes += row.bytes().length;
            }
        }
        while (bytes > bytesMax) {
            bytes -= rows.removeFirst().bytes().length;
        }
    }

    /**
     * Returns the rows from the one with the event of a revision to the newest; none when that row is no longer cached.
     */
    List<HistoryRows.Row> from(long revision) {
        if (rows.isEmpty() || rows.getFirst().first() > revision) {
            return List.of();
        }
        List<HistoryRows.Row> found = new ArrayList<>();
        for (Iterator<HistoryRows.Row> newest = rows.descendingIterator(); newest.hasNext(); ) {
            HistoryRows.Row row = newest.next();
            found.addFirst(row);
            if (row.first() <= revision) {
                return found;
            }
        }
        return List.of();
    }
}
