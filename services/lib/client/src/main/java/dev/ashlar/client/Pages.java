package dev.ashlar.client;

import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

import dev.ashlar.client.http.JsonValue;

/**
 * Iterates over the entries of a scan. The next page is fetched when the previous one is used up, so only one page is
 * in memory.
 */
final class Pages extends Spliterators.AbstractSpliterator<Entry> {
    private final Function<String, JsonValue> page;
    private final Deque<Entry> entries = new ArrayDeque<>();
    private String cursor = "";
    private boolean last;
    private boolean hasOmitted;

    /** @param page fetches the page at a cursor; the empty cursor gives the first page */
    Pages(Function<String, JsonValue> page) {
        super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.DISTINCT | Spliterator.NONNULL);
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
            JsonValue next = page.apply(cursor);
            for (JsonValue item : next.path("items")) {
                entries.add(entry(item));
            }
            hasOmitted |= next.path("omitted").asBoolean();
            cursor = next.path("cursor").asText("");
            last = next.path("cursor").isNull() || cursor.isEmpty();
        }
        if (entries.isEmpty()) {
            return false;
        }
        action.accept(entries.removeFirst());
        return true;
    }

    /** Parses an item of the response to a scan, a transaction or a watch. */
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
