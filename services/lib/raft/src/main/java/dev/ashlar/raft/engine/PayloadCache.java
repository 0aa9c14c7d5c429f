package dev.ashlar.raft.engine;

import java.util.ArrayDeque;
import java.util.Deque;

import dev.ashlar.raft.wire.Entry;

/** Bounds the memory for payloads of log entries over all groups. The oldest payloads are dropped first. */
final class PayloadCache {
    /**
     * Heap that an entry takes beside its payload: the entry, its position, its reader and the array's header. The
     * cache keeps these objects alive after the log is truncated, and they outweigh the payload of a small write.
     */
    private static final int ENTRY_OVERHEAD_BYTES = 128;

    private final long bytesMax;
    private final Deque<Entry> entries = new ArrayDeque<>();
    private long bytes;

    PayloadCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Adds the payload of an entry that is written to the log. */
    void add(Entry entry) {
        entries.add(entry);
        bytes += ENTRY_OVERHEAD_BYTES + entry.payloadBytes();
        while (bytes > bytesMax) {
            Entry oldest = entries.poll();
            bytes -= ENTRY_OVERHEAD_BYTES + oldest.payloadBytes();
            oldest.dropPayload();
        }
    }
}
