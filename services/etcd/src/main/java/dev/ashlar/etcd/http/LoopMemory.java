package dev.ashlar.etcd.http;

/**
 * The memory limits of one event loop, for both versions of HTTP.
 *
 * @param requests messages that have come in part
 * @param answers answers that their clients have not read
 */
record LoopMemory(HeldBytes requests, HeldBytes answers) {
    /** Limits for an event loop with this share of the heap: a sixth for requests, and a third for answers. */
    static LoopMemory within(long heapBytes) {
        return new LoopMemory(
                new HeldBytes(heapBytes / 6, HeldBytes.Holder::dropRequest),
                new HeldBytes(heapBytes / 3, HeldBytes.Holder::dropAnswer));
    }
}
