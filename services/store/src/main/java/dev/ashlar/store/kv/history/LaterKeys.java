package dev.ashlar.store.kv.history;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * Collector of the keys that a log entry changes after an event. These keys tell whether the event is the entry's last
 * one for a watch on any prefix. Only the two neighbours of the event's key in sort order matter, because no other key
 * shares a longer prefix with that key.
 */
final class LaterKeys {
    private final NavigableSet<String> own;
    private final Map<String, String> above = new HashMap<>();
    private final Map<String, String> below = new HashMap<>();

    /** Begins to collect the later keys for a part of a large row, which changes the given keys. */
    LaterKeys(NavigableSet<String> own) {
        this.own = own;
    }

    void add(String later) {
        String floor = own.floor(later);
        if (floor != null) {
            above.merge(floor, later, BinaryOperator.minBy(Comparator.<String>naturalOrder()));
        }
        String ceiling = own.ceiling(later);
        if (ceiling != null) {
            below.merge(ceiling, later, BinaryOperator.maxBy(Comparator.<String>naturalOrder()));
        }
    }

    /** The added keys that are nearest to a key of the part. For a range deletion, that is one key. */
    List<String> nearest() {
        return Stream.concat(above.values().stream(), below.values().stream())
                .distinct()
                .toList();
    }

    /**
     * Sets {@link HistoryEvent#sharedChars} in consecutive events of one entry, given the nearest keys after the last
     * of them.
     */
    static void annotate(List<HistoryEvent> events, List<String> following) {
        NavigableSet<String> later = new TreeSet<>(following);
        for (int i = events.size() - 1; i >= 0; i--) {
            HistoryEvent event = events.get(i);
            if (event.changesKey()) {
                String key = event.key();
                int shared = later.add(key)
                        ? Math.max(sharedChars(key, later.lower(key)), sharedChars(key, later.higher(key)))
                        : HistoryEvent.SAME_KEY;
                events.set(i, new HistoryEvent(event.revision(), event.kind(), key, event.item(), shared));
            }
        }
    }

    /** @param other null when there is no such key */
    private static int sharedChars(String key, String other) {
        if (other == null) {
            return HistoryEvent.NO_LATER_KEY;
        }
        int shared = 0;
        while (shared < key.length() && shared < other.length() && key.charAt(shared) == other.charAt(shared)) {
            shared++;
        }
        return shared;
    }
}
