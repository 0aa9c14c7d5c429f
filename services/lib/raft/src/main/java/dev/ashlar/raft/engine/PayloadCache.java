package dev.ashlar.raft.engine;

import java.util.ArrayDeque;
import java.util.Deque;

import dev.ashlar.raft.wire.Entry;

/** Bounds the memory for payloads of log entries over all groups. The oldest payloads are dropped first. */
final class PayloadCache {
    private final long bytesMax;
    private final Deque<Entry> entries = new ArrayDeque<>();
    private long bytes;

    PayloadCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Adds the payload of an entry that is written to the log. */
    void add(Entry entry) {
        entries.add(entry);
        bytes += entry.payloadBytes();
        while (bytes > bytesMax) {
            Entry oldest = entries.poll();
            bytes -= oldest.payloadBytes();
            oldest.dropPayload();
        }
    }
}
