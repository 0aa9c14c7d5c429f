package dev.ashlar.etcd.feed;

import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.common.memory.Reservation;
import dev.ashlar.etcd.state.Changes;

/** Changes that were read, with the reserved memory for them and for their encoded forms. Belongs to one event loop. */
public final class Page {
    /** Memory for encoding events, as a multiple of their size: once for gRPC, and twice that for JSON. */
    static final int COPIES = 3;

    /** The names of an event's fields in JSON. */
    private static final int EVENT_JSON_BYTES = 64;

    private record Selection(BitSet events, boolean prevKv) {}

    private final Changes changes;
    private final int firstChange;
    private final Reservation memory;
    private final Map<Selection, EventBatch> batches = new HashMap<>();
    private long usedBytes;

    Page(Changes changes, int firstChange, long bytes, Reservation memory) {
        this.changes = changes;
        this.firstChange = firstChange;
        this.usedBytes = bytes;
        this.memory = memory;
    }

    public Changes changes() {
        return changes;
    }

    /** Where in its first revision the page begins. */
    public int firstChange() {
        return firstChange;
    }

    /**
     * Some of the events, as one batch for all watches that select the same ones. Empty when there is no memory for it: the
     * caller then reads the page again. The first caller is never refused.
     *
     * @param selected indexes of the events; must not be changed afterwards
     * @param isCopied whether the connection of the caller copies even a large batch
     */
    public Optional<EventBatch> batch(BitSet selected, boolean prevKv, boolean isCopied) {
        Selection selection = new Selection(selected, prevKv);
        EventBatch known = batches.get(selection);
        if (known != null && known.isWorthSharing() && !isCopied) {
            return Optional.of(known);
        }
        EventBatch batch = known != null
                ? known
                : new EventBatch(selected.stream()
                        .mapToObj(index -> EventBatch.as(changes.events().get(index), prevKv))
                        .toList());
        if (!reserve(COPIES
                * (batch.size() + (long) EVENT_JSON_BYTES * batch.events().size()))) {
            return Optional.empty();
        }
        batches.put(selection, batch);
        return Optional.of(batch);
    }

    private boolean reserve(long bytes) {
        long missing = usedBytes + bytes - memory.amount();
        if (missing > 0 && !memory.tryGrow(missing)) {
            if (!batches.isEmpty()) {
                return false;
            }
            // A task that holds response bytes must not wait for more, and the size of one event is bounded.
            memory.resize(usedBytes + bytes);
        }
        usedBytes += bytes;
        return true;
    }

    /** Gives the memory back, except that of batches which clients have not received yet. */
    void release() {
        batches.values().forEach(batch -> batch.outlive(memory));
        memory.close();
    }
}
