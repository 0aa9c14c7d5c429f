package dev.ashlar.mvcc;

import java.util.List;

import dev.ashlar.etcd.proto.Event;

/**
 * One page of a keyspace's changes: whole revisions, or a part of one revision that is larger than a page.
 *
 * @param events in their order
 * @param to last revision of which no changes are left to read
 * @param nextChange number of the next unread change in the revision after {@code to}; 0 unless the events are a part
 *     of that revision
 * @param compacted lowest revision that can be read; 0 when nothing was compacted
 * @param intact lowest revision from which no change was deleted; below {@code compacted} until the {@link Cleaner}
 *     begins
 * @param contentTypes the stored content type of each event's version; an empty list unless the query asks for them
 */
public record Changes(
        List<Event> events, long to, int nextChange, long compacted, long intact, List<String> contentTypes) {
    /** Heap for the objects of a parsed event, beside its keys and values. */
    static final long EVENT_OVERHEAD_BYTES = 200;

    /** A page without content types. */
    public Changes(List<Event> events, long to, int nextChange, long compacted, long intact) {
        this(events, to, nextChange, compacted, intact, List.of());
    }

    /** Returns this page with the content types of its events, which are the first ones of {@code types}. */
    Changes with(List<String> types) {
        return types.isEmpty()
                ? this
                : new Changes(events, to, nextChange, compacted, intact, List.copyOf(types.subList(0, events.size())));
    }

    /**
     * Returns the page that ends before the given revision. If the page has no events of an earlier revision and the
     * query is not strict, the page ends within the given revision, before the given change.
     *
     * @param events all events from the beginning of the page up to that change
     */
    static Changes before(
            long revision, int change, List<Event> events, ChangeQuery query, long compacted, long intact) {
        int whole = events.size();
        while (whole > 0 && events.get(whole - 1).getKv().getModRevision() == revision) {
            whole--;
        }
        return whole == 0 && !events.isEmpty() && !query.isStrict()
                ? new Changes(List.copyOf(events), revision - 1, change, compacted, intact)
                : new Changes(List.copyOf(events.subList(0, whole)), revision - 1, 0, compacted, intact);
    }

    /** Whether the events are only a part of their revision, so that the next page continues that revision. */
    public boolean isPartial() {
        return nextChange > 0;
    }

    /** Heap that the events take. */
    public long bytes() {
        return events.stream().mapToLong(Changes::bytes).sum()
                + contentTypes.stream().mapToLong(String::length).sum();
    }

    static long bytes(Event event) {
        return event.getSerializedSize() + EVENT_OVERHEAD_BYTES;
    }
}
