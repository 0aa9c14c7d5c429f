package dev.ashlar.etcd.http;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Consumer;

/**
 * Memory that slow clients hold, on all connections of one event loop. Beyond the limit the holders that have waited longest are
 * evicted, so a client that stalls keeps nothing from the others. The holder that grows is never evicted for it: one message may
 * be larger than the limit.
 */
final class HeldBytes {
    private final long bytesMax;
    private final Consumer<Holder> evict;
    private final SequencedMap<Holder, Long> held = new LinkedHashMap<>();
    private long bytes;

    /** A request that can be ended to free its memory. */
    interface Holder {
        /** Ends a request whose body has come in part. */
        void dropRequest();

        /** Ends a request whose answer has left in part. */
        void dropAnswer();
    }

    HeldBytes(long bytesMax, Consumer<Holder> evict) {
        this.bytesMax = bytesMax;
        this.evict = evict;
    }

    /** Notes how much a holder has now. */
    void holds(Holder holder, long size) {
        if (size == 0 && held.isEmpty()) {
            return;
        }
        Long before = size == 0 ? held.remove(holder) : held.put(holder, size);
        bytes += size - (before == null ? 0 : before);
        while (size > 0 && bytes > bytesMax && held.firstEntry().getKey() != holder) {
            var oldest = held.pollFirstEntry();
            bytes -= oldest.getValue();
            evict.accept(oldest.getKey());
        }
    }
}
