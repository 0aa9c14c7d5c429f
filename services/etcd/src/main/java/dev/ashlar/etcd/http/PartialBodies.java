package dev.ashlar.etcd.http;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

import io.netty.handler.codec.http2.Http2Error;

/**
 * Memory of the messages that have come in part, on all connections of one event loop. Beyond the limit the oldest of them lose
 * their streams, so a client that never completes its messages keeps nothing from the others.
 */
final class PartialBodies {
    static final long BYTES_MAX = 48 << 20;

    private final SequencedMap<Http2Stream, Integer> held = new LinkedHashMap<>();
    private long bytes;

    /** Notes how much a stream holds now. */
    void holds(Http2Stream stream, int size) {
        if (size == 0 && held.isEmpty()) {
            return;
        }
        Integer before = size == 0 ? held.remove(stream) : held.put(stream, size);
        bytes += size - (before == null ? 0 : before);
        while (size > 0 && bytes > BYTES_MAX) {
            held.firstEntry().getKey().reset(Http2Error.ENHANCE_YOUR_CALM);
        }
    }
}
