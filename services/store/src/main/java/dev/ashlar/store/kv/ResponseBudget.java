package dev.ashlar.store.kv;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

import dev.ashlar.common.Limits;

/**
 * Budget for the bytes of the young responses in a shard's {@link IdempotencyWindow}. A response is young for
 * {@link Limits#IDEMPOTENCY_YOUNG_MS}, and cannot be evicted during that time.
 *
 * <p>A keyspace may hold {@value #SHARE_OF_FREE} times the free part of the budget. So the keyspace that holds the most
 * is refused first, and leaves room for the others; equally busy keyspaces end with equal shares.
 *
 * <p>Every replica counts the responses that it stores, and the leader checks the budget before it proposes a write.
 * The result of an entry never depends on the count, so the count need not be exact: it lacks the commands in flight,
 * and those from before a restart or a snapshot. Thread-safe.
 */
final class ResponseBudget {
    private static final int SHARE_OF_FREE = 8;

    /**
     * A keyspace that holds less than {@code bytesMax / QUIET_PART} is never refused, even if other keyspaces have
     * exceeded the budget.
     */
    private static final int QUIET_PART = 1_024;

    private static final long SLICE_MS = 1_000;

    /** The bytes that each keyspace has stored in the second before {@code endMs}. */
    private record Slice(long endMs, Map<Integer, Long> bytes) {}

    private final long bytesMax;
    private final Deque<Slice> slices = new ArrayDeque<>();
    private final Map<Integer, Long> held = new HashMap<>();
    private long totalBytes;

    ResponseBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Counts a response that was stored at this time of the shard. */
    synchronized void add(int keyspace, long bytes, long timeMs) {
        if (slices.isEmpty() || slices.getLast().endMs() <= timeMs) {
            release(timeMs);
            slices.addLast(new Slice(timeMs + SLICE_MS, new HashMap<>()));
        }
        slices.getLast().bytes().merge(keyspace, bytes, Long::sum);
        held.merge(keyspace, bytes, Long::sum);
        totalBytes += bytes;
    }

    /** Whether a keyspace may store a further response at this time of the shard. */
    synchronized boolean hasRoom(int keyspace, long timeMs) {
        release(timeMs);
        long own = held.getOrDefault(keyspace, 0L);
        return own < bytesMax / QUIET_PART || own < SHARE_OF_FREE * (bytesMax - totalBytes);
    }

    private void release(long timeMs) {
        while (!slices.isEmpty() && slices.getFirst().endMs() + Limits.IDEMPOTENCY_YOUNG_MS <= timeMs) {
            slices.removeFirst().bytes().forEach((keyspace, bytes) -> {
                held.compute(keyspace, (_, own) -> own.equals(bytes) ? null : own - bytes);
                totalBytes -= bytes;
            });
        }
    }
}
