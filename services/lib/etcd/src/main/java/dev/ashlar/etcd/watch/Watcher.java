package dev.ashlar.etcd.watch;

import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.ByteString;

import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.WatchCreateRequest;
import dev.ashlar.etcd.proto.WatchCreateRequest.FilterType;
import dev.ashlar.etcd.proto.WatchRequest;
import dev.ashlar.etcd.state.KeyRange;

/** One watch of a stream, and how far it is. Belongs to the event loop of its stream. */
final class Watcher {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final WatchCreateRequest request;
    private final KeyRange range;
    /** Newest revision when the watch began. */
    private final long begun;
    /** Lowest revision whose events were not sent yet. */
    private long next;
    /** Whether anything was sent since the last look; the answer to the request is the first. */
    private boolean active = true;

    Watcher(WatchCreateRequest request, long begun, long next) {
        this.request = request;
        this.begun = begun;
        this.range = range(request);
        this.next = next;
    }

    /** Keys that a watch is for. Without a key it begins at the lowest one. */
    static KeyRange range(WatchCreateRequest request) {
        return new KeyRange(request.getKey().isEmpty() ? ZERO : request.getKey(), request.getRangeEnd());
    }

    long next() {
        return next;
    }

    long begun() {
        return begun;
    }

    /** The request that created this watch. */
    WatchRequest whole() {
        return WatchRequest.newBuilder().setCreateRequest(request).build();
    }

    boolean wantsBefore() {
        return request.getPrevKv();
    }

    boolean wantsFragments() {
        return request.getFragment();
    }

    /** Whether to tell the client how far the watch is, since it asked for that and has heard nothing lately. */
    boolean isSilent() {
        boolean silent = request.getProgressNotify() && !active;
        active = false;
        return silent;
    }

    /** Takes the events that are for this watch, and counts all up to a revision as sent. */
    List<Event> take(List<Event> events, long to) {
        List<Event> taken = new ArrayList<>();
        for (Event event : events) {
            if (event.getKv().getModRevision() >= next && isWanted(event)) {
                taken.add(
                        wantsBefore() || !event.hasPrevKv()
                                ? event
                                : event.toBuilder().clearPrevKv().build());
            }
        }
        next = Math.max(next, to + 1);
        active |= !taken.isEmpty();
        return taken;
    }

    private boolean isWanted(Event event) {
        FilterType excluded = event.getType() == Event.EventType.PUT ? FilterType.NOPUT : FilterType.NODELETE;
        return range.contains(event.getKv().getKey())
                && !request.getFiltersList().contains(excluded);
    }
}
