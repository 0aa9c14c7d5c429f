package dev.ashlar.store.watch;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

import dev.ashlar.etcd.feed.KeyIndex;
import dev.ashlar.store.kv.history.HistoryEvent;

/**
 * Cache of the parts of the history that watches have read lately, so that watches which resume together read and parse each
 * part once. Belongs to the feed's thread.
 */
final class HistoryPages {
    private static final long HEAP_BYTES_MAX = 4 << 20;
    private static final int PAGES_MAX = 256;

    /** Heap for the objects of a parsed event, beside its key and value. */
    private static final long EVENT_OVERHEAD_BYTES = 200;

    /** Events of one shard: at least one, and without a gap. */
    static final class Page {
        private final int shard;
        private final List<HistoryEvent> events;
        private final long rowBytes;
        private final KeyIndex<String> index;

        private Page(int shard, List<HistoryEvent> events, long rowBytes) {
            this.shard = shard;
            this.events = events;
            this.rowBytes = rowBytes;
            this.index = new KeyIndex<>(events.size(), i -> events.get(i).key(), Comparator.<String>naturalOrder());
        }

        long last() {
            return events.getLast().revision();
        }

        /** Approximate size of the rows with the events after a revision. */
        long rowBytesAfter(long revision) {
            return rowBytes * (last() - revision) / events.size();
        }

        /** The events for a filter after one revision and up to another, in their order. */
        List<HistoryEvent> select(Filter filter, long after, long to) {
            return index.find(filter.text(), filter::matches).stream()
                    .mapToObj(events::get)
                    .filter(event -> event.revision() > after && event.revision() <= to && filter.wants(shard, event))
                    .toList();
        }

        private long heapBytes() {
            return rowBytes + EVENT_OVERHEAD_BYTES * events.size();
        }
    }

    /** The newest page is the first. */
    private final Deque<Page> pages = new ArrayDeque<>();

    private long heapBytes;

    /** A page that has the event of a revision. */
    Optional<Page> with(int shard, long revision) {
        return pages.stream()
                .filter(page ->
                        page.shard == shard && page.events.getFirst().revision() <= revision && revision <= page.last())
                .findFirst();
    }

    /** Makes a page, and keeps it as long as the limits permit. */
    Page add(int shard, List<HistoryEvent> events, long rowBytes) {
        Page page = new Page(shard, events, rowBytes);
        pages.addFirst(page);
        heapBytes += page.heapBytes();
        while (heapBytes > HEAP_BYTES_MAX || pages.size() > PAGES_MAX) {
            heapBytes -= pages.removeLast().heapBytes();
        }
        return page;
    }

    void clear() {
        pages.clear();
        heapBytes = 0;
    }
}
