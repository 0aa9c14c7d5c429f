package dev.ashlar.store.watch;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

import dev.ashlar.store.kv.history.HistoryEvent;
import dev.ashlar.store.kv.history.HistoryRows;
import dev.ashlar.store.replica.Replica;

/**
 * Reader that follows the history of every shard.
 *
 * <ol>
 *   <li>A shard starts at its current revision. From then on its events are delivered one by one. Each must follow the
 *       one before, otherwise the shard counts as compacted.
 *   <li>The local replica signals new events. Another store is polled, more often while events arrive.
 *   <li>The newest rows of each shard stay in memory, up to a size, for watches that are slightly behind ({@link
 *       CatchUp}).
 * </ol>
 *
 * <p>Belongs to the feed's thread.
 */
final class ShardTailer {
    /** Receiver of events. When it is called, {@link #positions} already includes the event. */
    interface Events {
        void event(int shard, HistoryEvent event);
    }

    private static final int READ_BYTES_MAX = 256 << 10;
    /** Limits for the cached rows of one shard, and of all shards together. */
    private static final long RECENT_BYTES_MAX = 128 << 10;

    private static final long RECENT_BYTES_TOGETHER_MAX = 4 << 20;
    private static final long POLL_INTERVAL_NANOS_MIN = 5_000_000;
    private static final long POLL_INTERVAL_NANOS_MAX = 80_000_000;
    private static final long UNKNOWN = -1;

    private final RowSource source;
    private final Runnable signal;
    private final long[] positions;
    private final CompletableFuture<?>[] reading;
    private final long[] nextPollNanos;
    private final long[] pollIntervalNanos;
    private final long[] lastReadNanos;
    private final RecentRows[] recent;

    ShardTailer(RowSource source, int shards, Runnable signal) {
        this.source = source;
        this.signal = signal;
        positions = new long[shards];
        reading = new CompletableFuture<?>[shards];
        nextPollNanos = new long[shards];
        pollIntervalNanos = new long[shards];
        lastReadNanos = new long[shards];
        long recentBytesMax = Math.min(RECENT_BYTES_MAX, RECENT_BYTES_TOGETHER_MAX / shards);
        recent = IntStream.range(0, shards)
                .mapToObj(shard -> new RecentRows(recentBytesMax))
                .toArray(RecentRows[]::new);
        reset();
    }

    /** Forgets the positions of the shards. The next call of {@link #advance} starts at their current revisions. */
    void reset() {
        Arrays.fill(positions, UNKNOWN);
        Arrays.fill(reading, null);
        Arrays.fill(nextPollNanos, System.nanoTime());
        Arrays.fill(lastReadNanos, System.nanoTime());
        Arrays.stream(recent).forEach(RecentRows::clear);
    }

    /**
     * Revision of each shard up to which all events were delivered; -1 while it is unknown. Callers must not change the
     * array.
     */
    long[] positions() {
        return positions;
    }

    /**
     * Cached rows from the event after a revision up to {@link #positions}; empty when the cache does not reach back
     * that far.
     */
    Optional<HistoryRows> recent(int shard, long after) {
        List<HistoryRows.Row> rows = recent[shard].from(after + 1);
        return rows.isEmpty() ? Optional.empty() : Optional.of(new HistoryRows(rows, positions[shard], false));
    }

    /** Whether the positions of all shards that concern a watch are known. */
    boolean known(Filter filter) {
        for (int shard = 0; shard < positions.length; shard++) {
            if (filter.concerns(shard) && positions[shard] == UNKNOWN) {
                return false;
            }
        }
        return true;
    }

    /** Delivers new events. Returns whether there were any. */
    boolean advance(long nowNanos, Events events, IntConsumer compacted) {
        boolean any = false;
        for (int shard = 0; shard < positions.length; shard++) {
            any |= advance(shard, nowNanos, events, compacted);
        }
        return any;
    }

    private boolean advance(int shard, long nowNanos, Events events, IntConsumer compacted) {
        if (reading[shard] == null) {
            begin(shard, nowNanos);
        }
        if (reading[shard] == null || !reading[shard].isDone()) {
            return false;
        }
        CompletableFuture<?> done = reading[shard];
        reading[shard] = null;
        try {
            HistoryRows rows = (HistoryRows) done.join();
            lastReadNanos[shard] = nowNanos;
            boolean news = take(shard, rows, events, compacted);
            pollIntervalNanos[shard] = news
                    ? POLL_INTERVAL_NANOS_MIN
                    : Math.clamp(pollIntervalNanos[shard] * 2, POLL_INTERVAL_NANOS_MIN, POLL_INTERVAL_NANOS_MAX);
            nextPollNanos[shard] = nowNanos + pollIntervalNanos[shard];
            return news;
        } catch (CompletionException | IOException unreadable) {
            nextPollNanos[shard] = nowNanos + POLL_INTERVAL_NANOS_MAX;
            return false;
        }
    }

    private void begin(int shard, long nowNanos) {
        Optional<Replica> local = source.local(shard);
        if (local.isPresent()) {
            local.get().kv().listen(signal);
            long revision = local.get().kv().revision();
            if (positions[shard] == UNKNOWN) {
                positions[shard] = revision;
            }
            lastReadNanos[shard] = nowNanos;
            if (revision > positions[shard]) {
                reading[shard] = source.read(shard, positions[shard], READ_BYTES_MAX);
            }
        } else if (nextPollNanos[shard] - nowNanos <= 0) {
            long after = positions[shard] == UNKNOWN ? Long.MAX_VALUE : positions[shard];
            reading[shard] = source.read(shard, after, READ_BYTES_MAX);
            reading[shard].whenComplete((rows, failed) -> signal.run());
        }
    }

    private boolean take(int shard, HistoryRows rows, Events events, IntConsumer compacted) throws IOException {
        if (positions[shard] == UNKNOWN) {
            positions[shard] = rows.revision();
            return true;
        }
        List<HistoryEvent> news = rows.after(positions[shard]);
        if (rows.compacted() || (!news.isEmpty() && news.getFirst().revision() != positions[shard] + 1)) {
            positions[shard] = rows.revision();
            recent[shard].clear();
            compacted.accept(shard);
            return true;
        }
        for (HistoryEvent event : news) {
            positions[shard] = event.revision();
            events.event(shard, event);
        }
        recent[shard].add(rows.rows());
        return !news.isEmpty();
    }

    /** Shards of which nothing was heard for longer than the given time. */
    int[] lost(long nowNanos, long afterNanos) {
        return IntStream.range(0, positions.length)
                .filter(shard -> nowNanos - lastReadNanos[shard] > afterNanos)
                .toArray();
    }
}
