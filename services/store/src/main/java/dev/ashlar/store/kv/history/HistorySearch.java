package dev.ashlar.store.kv.history;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

import org.rocksdb.RocksIterator;

import dev.ashlar.store.kv.history.History.RowMeta;
import dev.ashlar.store.kv.history.History.StoredRow;
import dev.ashlar.store.kv.row.ByteReader;
import dev.ashlar.store.kv.row.Rows;
import dev.ashlar.store.kv.row.ShardCounters;

/**
 * Search for puts and deletions in a shard's {@link History}, newest first. It reads a value only when it returns the
 * event. Belongs to the thread of its iterator.
 */
public final class HistorySearch {
    /** Selection of the puts and deletions that the search returns. */
    @FunctionalInterface
    public interface Filter {
        boolean wants(long revision, String key, boolean isDeletion);
    }

    /** @param atMs time of the event by the clock of the shard, in milliseconds since 1970 */
    public record Match(long atMs, HistoryEvent event) {}

    private final RocksIterator iterator;
    private final ShardCounters counters;
    private final LongUnaryOperator candidates;
    private final Filter filter;
    private final byte[] header = new byte[History.HEADER_BYTES];

    /** Matches of the last row that were not returned yet, oldest first, each as a row of one event. */
    private final Deque<StoredRow> matches = new ArrayDeque<>();

    private int matchesLeft;

    /** Revision of the newest event that was not searched yet. */
    private long unsearched;

    /** Whether the iterator is at the row that follows {@link #unsearched}. */
    private boolean isAtNextRow;

    /**
     * @param candidates gives the highest revision up to its argument that may match; the search skips the rows in
     *     between
     * @param matchesMax maximum number of calls of {@link #next}
     */
    public HistorySearch(RocksIterator iterator, LongUnaryOperator candidates, Filter filter, int matchesMax)
            throws IOException {
        this.iterator = iterator;
        this.counters = History.counters(iterator);
        this.candidates = candidates;
        this.filter = filter;
        this.matchesLeft = matchesMax;
        this.unsearched = counters.historyFirst == 0 ? -1 : counters.revision;
    }

    /** Time of the oldest event of any key; 0 when there is none. */
    public long sinceMs() throws IOException {
        if (counters.historyFirst == 0) {
            return 0;
        }
        isAtNextRow = false;
        iterator.seekForPrev(Rows.history(counters.historyFirst));
        return rowWith(counters.historyFirst).timeMs();
    }

    /** Returns the next older match; empty after the last. */
    public Optional<Match> next() throws IOException {
        while (matches.isEmpty()) {
            long revision = candidates.applyAsLong(unsearched);
            if (revision < counters.historyFirst) {
                return Optional.empty();
            }
            if (isAtNextRow && revision == unsearched) {
                iterator.prev();
            } else {
                iterator.seekForPrev(Rows.history(revision));
            }
            RowMeta row = rowWith(revision);
            if (row.bytes() > History.PART_BYTES) {
                synchronized (History.LARGE_READ) {
                    searchRow();
                }
            } else {
                searchRow();
            }
            unsearched = row.first() - 1;
            isAtNextRow = true;
        }
        StoredRow match = matches.removeLast();
        matchesLeft--;
        isAtNextRow = false;
        List<HistoryEvent> event = new ArrayList<>(1);
        match.withValues(new ValueReference.Reader(iterator), List.of()).addTo(event, 0);
        return Optional.of(new Match(match.meta().timeMs(), event.getFirst()));
    }

    /** Reads the beginning of the row at the iterator, which must have the event of a revision. */
    private RowMeta rowWith(long revision) throws IOException {
        if (History.at(iterator)) {
            int size = iterator.value(header);
            RowMeta row = History.meta(iterator.key(), new ByteReader(header, 0, Math.min(size, header.length)), size);
            if (revision < row.first() + row.count()) {
                return row;
            }
        }
        throw new IOException("the history has no row for revision " + revision);
    }

    /** Keeps copies of the newest matches of the row at the iterator, so that a large row can be garbage-collected. */
    private void searchRow() throws IOException {
        byte[] value = iterator.value();
        ByteReader events = new ByteReader(value, 0, value.length);
        RowMeta row = History.meta(iterator.key(), events, value.length);
        List<String> key = new ArrayList<>(1);
        for (long revision = row.first(); revision < row.first() + row.count(); revision++) {
            int from = events.position();
            key.clear();
            long bytes = Rows.good(events, History.skipEvent(events, Optional.of(key::add)));
            if (!key.isEmpty()
                    && filter.wants(revision, key.getFirst(), value[from] == HistoryEvent.Kind.DELETE.ordinal())) {
                byte[] event = Arrays.copyOfRange(value, from, events.position());
                matches.add(new StoredRow(
                        new RowMeta(revision, 1, History.HEADER_BYTES + bytes, row.timeMs()),
                        new ByteReader(event, 0, event.length)));
                if (matches.size() > matchesLeft) {
                    matches.removeFirst();
                }
            }
        }
    }
}
