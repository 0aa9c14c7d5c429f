package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

import dev.ashlar.store.kv.history.HistoryEvent;
import dev.ashlar.store.kv.history.HistoryRows;

/**
 * The latest changes of a key, or of several, as far as the history of their shard still has them.
 *
 * @param sinceMs time of the oldest change of any key in the history; 0 when there is none
 * @param changes newest first
 * @param more whether the history has older ones, too
 */
public record KeyHistory(long sinceMs, List<Change> changes, boolean more) {
    private static final int READ_BYTES_MAX = 1 << 20;

    /** One change, with its time by the clock of the shard, in milliseconds since 1970. */
    public record Change(long atMs, HistoryEvent event) {
        private int bytes() {
            return event.item().map(item -> item.value().length).orElse(0);
        }
    }

    /** Reads the changes of one key: see {@link #read(KvReader, Predicate, long, int, long)}. */
    public static KeyHistory read(KvReader replica, String key, long to, int changesMax, long bytesMax)
            throws IOException {
        return read(replica, event -> event.key().equals(key), to, changesMax, bytesMax);
    }

    /**
     * Reads the whole history, which may take some 100 ms.
     *
     * @param wanted which puts and deletions are wanted
     * @param to newest revision that is wanted
     * @param changesMax how many changes are wanted
     * @param bytesMax how many bytes their values may have together, unless a single one has more
     */
    public static KeyHistory read(
            KvReader replica, Predicate<HistoryEvent> wanted, long to, int changesMax, long bytesMax)
            throws IOException {
        Deque<Change> latest = new ArrayDeque<>();
        long sinceMs = 0;
        long bytes = 0;
        boolean more = false;
        long after = Math.max(0, replica.historyFirst() - 1);
        for (HistoryRows rows = replica.history(after, READ_BYTES_MAX);
                !rows.rows().isEmpty() || rows.compacted();
                rows = replica.history(after, READ_BYTES_MAX)) {
            if (rows.compacted()) {
                // The oldest rows went while this read the ones before.
                if (replica.historyFirst() - 1 <= after) {
                    break;
                }
                after = replica.historyFirst() - 1;
                continue;
            }
            for (HistoryRows.Row row : rows.rows()) {
                sinceMs = sinceMs == 0 ? row.timeMs() : sinceMs;
                List<HistoryEvent> events = new ArrayList<>();
                row.addTo(events, 0);
                for (HistoryEvent event : events) {
                    boolean changes = event.kind() == HistoryEvent.Kind.PUT || event.kind() == HistoryEvent.Kind.DELETE;
                    if (!changes || event.revision() > to || !wanted.test(event)) {
                        continue;
                    }
                    latest.addFirst(new Change(row.timeMs(), event));
                    bytes += latest.getFirst().bytes();
                    while (latest.size() > changesMax || (bytes > bytesMax && latest.size() > 1)) {
                        bytes -= latest.removeLast().bytes();
                        more = true;
                    }
                }
                after = row.last();
            }
        }
        return new KeyHistory(sinceMs, List.copyOf(latest), more);
    }
}
