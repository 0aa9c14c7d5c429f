package dev.ashlar.etcd.feed;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import com.google.protobuf.ByteString;

import dev.ashlar.common.memory.Reservation;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.mvcc.Changes;
import dev.ashlar.mvcc.KeyRange;

/** Changes that were read, with the reserved memory for them and for their encoded forms. Belongs to one event loop. */
public final class Page {
    /** Memory for encoding events, as a multiple of their size: once for gRPC, and twice that for JSON. */
    static final int COPIES = 3;

    /** The names of an event's fields in JSON. */
    private static final int EVENT_JSON_BYTES = 64;

    /** The methods that a record generates are slow in a native image, so they are written out. */
    private record Selection(BitSet events, boolean prevKv) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Selection that && prevKv == that.prevKv && events.equals(that.events);
        }

        @Override
        public int hashCode() {
            // The hashes of single bits have few distinct low bits, by which a hash table chooses its buckets.
            return 31 * (events.hashCode() + events.length()) + Boolean.hashCode(prevKv);
        }
    }

    private final Changes changes;
    private final int firstChange;
    private final Reservation memory;
    private final Map<Selection, EventBatch> batches = new HashMap<>();
    private final KeyIndex<ByteString> index;
    private final DeliveryQueue queue;
    private long usedBytes;

    /** The hash of each event's key above the event's index, sorted. Null until a second key is searched. */
    private long[] byHash;

    /** The last search and its result, since many watches have the same range. Null before the first. */
    private KeyRange searched;

    private BitSet found;

    Page(Changes changes, int firstChange, long bytes, Reservation memory, DeliveryQueue queue) {
        List<Event> events = changes.events();
        this.index = new KeyIndex<>(events.size(), i -> events.get(i).getKv().getKey(), KeyRange::compare);
        this.queue = queue;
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

    /** Indexes of the events whose keys are in a range. The caller may change the result. */
    public BitSet eventsIn(KeyRange range) {
        if (searched == null
                || !searched.key().equals(range.key())
                || !searched.end().equals(range.end())) {
            found = range.isOneKey() && searched != null
                    ? eventsOf(range.key())
                    : index.find(range.key(), range::contains);
            searched = range;
        }
        return found.get(0, found.length());
    }

    /** Sorting the hashes costs far less than sorting the keys, which only a range needs. */
    private BitSet eventsOf(ByteString key) {
        List<Event> events = changes.events();
        if (byHash == null) {
            byHash = new long[events.size()];
            Arrays.setAll(byHash, i -> (long) events.get(i).getKv().getKey().hashCode() << Integer.SIZE | i);
            Arrays.sort(byHash);
        }
        BitSet equal = new BitSet();
        int first = KeyIndex.countWhile(byHash.length, i -> byHash[i] >> Integer.SIZE < key.hashCode());
        for (int i = first; i < byHash.length && byHash[i] >> Integer.SIZE == key.hashCode(); i++) {
            equal.set(
                    (int) byHash[i],
                    events.get((int) byHash[i]).getKv().getKey().equals(key));
        }
        return equal;
    }

    /** Number of an event among the changes of its revision. */
    public int changeOf(int event) {
        List<Event> events = changes.events();
        long revision = events.get(event).getKv().getModRevision();
        int first = KeyIndex.countWhile(event, i -> events.get(i).getKv().getModRevision() < revision);
        return event - first + (first == 0 ? firstChange : 0);
    }

    /** Whether a reader should leave the rest of its work to {@link #continueLater}. */
    public boolean shouldYield() {
        return queue.isSliceOver();
    }

    /** Runs the rest of a reader's work in the next time slice. The page stays valid until that has returned. */
    public void continueLater(Runnable rest) {
        queue.addFirst(rest);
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
                        .mapToObj(i -> EventBatch.as(changes.events().get(i), prevKv))
                        .toList());
        if (!reserve(COPIES
                * (batch.size() + (long) EVENT_JSON_BYTES * batch.events().size()))) {
            return Optional.empty();
        }
        if (known == null) {
            batches.put(selection, batch);
        }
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
