package dev.ashlar.store.kv;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

import dev.ashlar.store.kv.history.HistoryEvent;
import dev.ashlar.store.kv.history.HistoryRows;
import dev.ashlar.store.kv.row.Item;
import dev.ashlar.store.kv.row.StoredKey;

/**
 * The latest changes of a key, or of several, as far as the history of their shard still has them.
 *
 * @param sinceMs time of the oldest change of any key in the history; 0 when there is none
 * @param changes newest first
 * @param more whether the history has older ones, too
 */
public record KeyHistory(long sinceMs, List<Change> changes, boolean more) {
    private static final int READ_BYTES_MAX = 1 << 20;

    /**
     * One change.
     *
     * @param atMs by the clock of the shard, in milliseconds since 1970
     * @param previous the item that the change replaced; see {@link #withPrevious}
     */
    public record Change(long atMs, HistoryEvent event, Optional<Item> previous) {
        private int bytes() {
            return Stream.concat(event.item().stream(), previous.stream())
                    .mapToInt(item -> item.value().length)
                    .sum();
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
                    if (!event.changesKey() || event.revision() > to || !wanted.test(event)) {
                        continue;
                    }
                    latest.addFirst(new Change(row.timeMs(), event, Optional.empty()));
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

    /**
     * Adds the items that the changes replaced, as far as the key table still has them. Their own puts may have left the history
     * long ago. Drops the oldest changes to stay within {@code bytesMax}.
     */
    public KeyHistory withPrevious(KvReader replica, long bytesMax) throws IOException {
        Map<String, SortedSet<Long>> revisions = new HashMap<>();
        for (Change change : changes) {
            revisions
                    .computeIfAbsent(change.event().key(), first -> new TreeSet<>())
                    .add(change.event().revision());
        }
        try (KvView view = replica.view()) {
            Map<Long, StoredKey> replaced = new HashMap<>();
            for (Map.Entry<String, SortedSet<Long>> key : revisions.entrySet()) {
                replaced.putAll(view.replacedBy(key.getKey(), key.getValue()));
            }
            List<Change> kept = new ArrayList<>();
            long bytes = 0;
            for (Change change : changes) {
                HistoryEvent event = change.event();
                StoredKey before = replaced.get(event.revision());
                Change whole = before == null
                        ? change
                        : new Change(change.atMs(), event, Optional.of(before.item(event.key(), 0)));
                bytes += whole.bytes();
                if (bytes > bytesMax && !kept.isEmpty()) {
                    break;
                }
                kept.add(whole);
            }
            return new KeyHistory(sinceMs, kept, more || kept.size() < changes.size());
        }
    }
}
