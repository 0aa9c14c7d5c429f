package dev.ashlar.etcd.feed;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import com.google.protobuf.CodedOutputStream;

import dev.ashlar.common.memory.Reservation;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.WatchResponse;

/**
 * Events that go to any number of watches, and are encoded once for all of them. It may be used while its {@link Page} is; the
 * encoded forms stay reserved until the last client has received them. Belongs to one event loop.
 */
public final class EventBatch {
    /** A smaller batch is cheaper to copy into each response than to keep track of. */
    private static final int SHARED_BYTES_MIN = 4 << 10;

    private final int size;
    private final Map<Object, byte[]> encodings = new HashMap<>(2);
    private List<Event> events;
    /** The entry of {@link #encodings} that every watch by gRPC needs; null until then. */
    private byte[] protobuf;

    private int unsent;
    /** Null while the reservation of the page covers this batch. */
    private Reservation memory;

    EventBatch(List<Event> events) {
        this.events = events;
        this.size = events.stream().mapToInt(EventBatch::size).sum();
    }

    /** An event as a watch gets it. */
    public static Event as(Event event, boolean prevKv) {
        return prevKv || !event.hasPrevKv()
                ? event
                : event.toBuilder().clearPrevKv().build();
    }

    /** Bytes that an event adds to an encoded response. */
    public static int size(Event event) {
        return CodedOutputStream.computeMessageSize(WatchResponse.EVENTS_FIELD_NUMBER, event);
    }

    /** Length of {@link #encoded()}. */
    public int size() {
        return size;
    }

    public boolean isWorthSharing() {
        return size >= SHARED_BYTES_MIN;
    }

    public List<Event> events() {
        return events;
    }

    /** A response with nothing but these events. Encoded messages can be concatenated, so it may follow any head. */
    public byte[] encoded() {
        if (protobuf == null) {
            protobuf = encoded(WatchResponse.class, () -> WatchResponse.newBuilder()
                    .addAllEvents(events)
                    .build()
                    .toByteArray());
        }
        return protobuf;
    }

    /** Another form of the events, which is made once for each key. */
    public byte[] encoded(Object key, Supplier<byte[]> encoder) {
        byte[] bytes = encodings.get(key);
        if (bytes == null) {
            bytes = encoder.get();
            encodings.put(key, bytes);
        }
        return bytes;
    }

    /** Keeps the memory of the encoded forms reserved. Returns what must run once, when the client has received them. */
    public Runnable retain() {
        unsent++;
        return () -> {
            if (--unsent == 0 && memory != null) {
                memory.close();
            }
        };
    }

    /** Takes what clients have not received yet out of the reservation of the page. */
    void outlive(Reservation page) {
        if (unsent > 0) {
            long bytes =
                    encodings.values().stream().mapToLong(one -> one.length).sum();
            memory = page.split(bytes);
            memory.resize(bytes);
        }
        events = List.of();
        encodings.clear();
        protobuf = null;
    }
}
