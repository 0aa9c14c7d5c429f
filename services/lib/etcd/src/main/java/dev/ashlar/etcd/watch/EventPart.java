package dev.ashlar.etcd.watch;

import dev.ashlar.etcd.feed.EventBatch;
import dev.ashlar.etcd.proto.WatchResponse;

/**
 * A response with events, or one part of it. The client sees one message; its parts follow each other with nothing between.
 *
 * @param head the response without its events
 * @param offset encoded size of the events in the parts before
 * @param totalBytes encoded size of the events in all parts
 */
public record EventPart(WatchResponse head, EventBatch events, int offset, int totalBytes) {
    static EventPart whole(WatchResponse head, EventBatch events) {
        return new EventPart(head, events, 0, events.size());
    }

    public boolean isFirst() {
        return offset == 0;
    }

    public boolean isLast() {
        return offset + events.size() == totalBytes;
    }
}
