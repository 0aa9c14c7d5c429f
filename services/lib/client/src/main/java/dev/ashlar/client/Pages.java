package dev.ashlar.client;

import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.Map;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.KeyPage;

/**
 * Iterates over the entries of a scan. The next page is fetched when the previous one is used up, so only one page is
 * in memory.
 */
final class Pages extends Spliterators.AbstractSpliterator<Entry> {
    static final String UNLISTABLE = "a list cannot return a key whose name is not UTF-8 or has more than 1,024 bytes,"
            + " or, until `ashlar finalize`, whose value has more than 1 MiB";

    private final Scan scan;
    private final Function<Map<String, String>, KeyPage> page;
    private final Deque<Entry> entries = new ArrayDeque<>();
    private String cursor = "";
    private boolean isPinned;
    private boolean last;
    private boolean hasOmitted;

    /** @param page fetches the page for a query */
    Pages(Scan scan, Function<Map<String, String>, KeyPage> page) {
        super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.DISTINCT | Spliterator.NONNULL);
        this.scan = scan;
        this.page = page;
    }

    Stream<Entry> stream() {
        return StreamSupport.stream(this, false);
    }

    /** Whether a page so far has skipped a key that exceeds the limits of the HTTP API. */
    boolean hasOmitted() {
        return hasOmitted;
    }

    @Override
    public boolean tryAdvance(Consumer<? super Entry> action) {
        while (entries.isEmpty() && !last) {
            KeyPage next = page.apply(scan.query(cursor, isPinned));
            hasOmitted |= next.omits();
            if (hasOmitted && !scan.skips()) {
                throw new AshlarException(
                        "incomplete",
                        0,
                        "the scan would lack a key: " + UNLISTABLE + ". Scan.skippingUnlistable() lists the others.");
            }
            for (KeyPage.Key key : next.keys()) {
                entries.add(new Entry(key.name(), key.value(), key.revision(), key.contentType()));
            }
            isPinned = next.isSnapshot();
            cursor = next.cursor();
            last = cursor.isEmpty();
        }
        if (entries.isEmpty()) {
            return false;
        }
        action.accept(entries.removeFirst());
        return true;
    }

    /** Parses an item of the response to a transaction or a watch. */
    static Entry entry(JsonValue item) {
        return entry(item.path("key").asText(), item);
    }

    static Entry entry(String key, JsonValue item) {
        return new Entry(
                key,
                Base64.getDecoder().decode(item.path("value").asText("")),
                item.path("revision").asLong(),
                item.path("content_type").asText(""));
    }
}
