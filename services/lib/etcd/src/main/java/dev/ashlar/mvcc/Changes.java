package dev.ashlar.mvcc;

import java.util.List;

import dev.ashlar.etcd.proto.Event;

/**
 * One page of a keyspace's changes: whole revisions, or a part of one revision that is larger than a page.
 *
 * @param events in their order
 * @param to last revision of which no changes are left to read
 * @param nextChange where the revision after {@code to} goes on; 0 unless the events are a part of it
 * @param compacted lowest revision that can be read; 0 when nothing was compacted
 * @param intact lowest revision from which no change was deleted; below {@code compacted} until the {@link Cleaner} begins
 */
public record Changes(List<Event> events, long to, int nextChange, long compacted, long intact) {
    /** Heap for the objects of a parsed event, beside its keys and values. */
    static final long EVENT_OVERHEAD_BYTES = 200;

    /**
     * The page that ends before a change, or before the revision of that change if it has an earlier one.
     *
     * @param events all from the beginning of the page up to that change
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

    /** Whether the revision of the events has more of them. */
    public boolean isPartial() {
        return nextChange > 0;
    }

    /** Heap that the events take. */
    public long bytes() {
        return events.stream().mapToLong(Changes::bytes).sum();
    }

    static long bytes(Event event) {
        return event.getSerializedSize() + EVENT_OVERHEAD_BYTES;
    }
}
