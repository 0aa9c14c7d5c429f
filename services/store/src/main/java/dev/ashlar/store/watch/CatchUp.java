package dev.ashlar.store.watch;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;

import io.vertx.core.buffer.Buffer;

import dev.ashlar.store.kv.history.HistoryEvent;
import dev.ashlar.store.kv.history.HistoryRows;
import dev.ashlar.store.replica.Replica;

/**
 * Watches that are behind the feed. Each reads the history from its own position up to that of the feed, and joins the
 * feed there. It reads a bounded part at a time, and only while its client receives events and there is buffer space.
 *
 * <ol>
 *   <li>In one step a watch continues in all its shards, starting with the shard where the previous step had to end. So
 *       a shard with constant writes does not keep the watch from the other shards.
 *   <li>The latest events of the feed are in memory, local replicas respond at once, and other stores are asked for one
 *       shard after the other. So a watch that is close to the feed catches up in all shards within one step, during
 *       which the feed stands still.
 * </ol>
 *
 * <p>Belongs to the feed's thread.
 */
final class CatchUp {
    /** Maximum number of unsent bytes of one watch. */
    static final long UNSENT_BYTES_MAX = 1 << 20;

    private static final long UNSENT_BYTES_FOR_MORE = 256 << 10;
    /** Maximum size of one read, unless a single row is larger. */
    private static final int READ_BYTES_MAX = 128 << 10;
    /** Each watch skips alone, so more watches than this do better with the pages that they share. */
    private static final int SKIPPING_WATCHES_MAX = 3;
    /** Time after which the feed continues. Watches that had no turn by then are first in the next run. */
    private static final long RUN_NANOS_MAX = 20_000_000;
    /** Time without progress after which a client counts as gone. */
    private static final long STUCK_NANOS_MAX = 300_000_000_000L;
    /** Time after which a cursor that is ahead of a fresh replica counts as one of another history. */
    private static final long AHEAD_NANOS_MAX = 20_000_000_000L;

    private final RowSource source;
    private final ShardTailer tailer;
    private final UnsentBytes allUnsent;
    private final Function<long[], String> cursor;
    private final Runnable signal;
    private final HistoryPages pages = new HistoryPages();
    private List<Subscription> behind = new ArrayList<>();

    CatchUp(
            RowSource source,
            ShardTailer tailer,
            UnsentBytes allUnsent,
            Function<long[], String> cursor,
            Runnable signal) {
        this.source = source;
        this.tailer = tailer;
        this.allUnsent = allUnsent;
        this.cursor = cursor;
        this.signal = signal;
    }

    void add(Subscription subscription) {
        subscription.stuckSinceNanos = 0;
        behind.add(subscription);
    }

    boolean isEmpty() {
        return behind.isEmpty();
    }

    int size() {
        return behind.size();
    }

    void sweep() {
        behind.removeIf(Subscription::closed);
    }

    /**
     * Continues each watch by one step, as far as the time allows. Those that have caught up go to {@code caughtUp}.
     * Returns whether anything changed.
     */
    boolean run(long nowNanos, Consumer<Subscription> caughtUp) {
        boolean any = false;
        long untilNanos = System.nanoTime() + RUN_NANOS_MAX;
        List<Subscription> still = new ArrayList<>(behind.size());
        int reached = 0;
        while (reached < behind.size() && (reached == 0 || untilNanos - System.nanoTime() > 0)) {
            Subscription subscription = behind.get(reached++);
            if (subscription.closed()) {
                continue;
            }
            Step step = step(subscription, nowNanos);
            any |= step != Step.WAITING;
            switch (step) {
                case CAUGHT_UP -> caughtUp.accept(subscription);
                case ADVANCED, WAITING -> still.add(subscription);
                case ENDED -> {}
            }
        }
        any |= reached < behind.size();
        still.addAll(0, behind.subList(reached, behind.size()));
        behind = still;
        if (behind.isEmpty()) {
            pages.clear();
        }
        return any;
    }

    private enum Step {
        WAITING,
        ADVANCED,
        CAUGHT_UP,
        ENDED
    }

    private Step step(Subscription subscription, long nowNanos) {
        if (!tailer.known(subscription.filter)) {
            return Step.WAITING;
        }
        long[] at = tailer.positions();
        if (subscription.position.length == 0) {
            subscription.position = at.clone();
        }
        long[] position = subscription.position;
        if (!subscription.opened) {
            OptionalInt compactedShard = compactedShard(subscription);
            if (compactedShard.isPresent()) {
                compacted(subscription, compactedShard.getAsInt());
                return Step.ENDED;
            }
        }
        if (subscription.unsentBytes() > UNSENT_BYTES_FOR_MORE) {
            return checkProgress(subscription, nowNanos);
        }
        subscription.stuckSinceNanos = 0;
        Part part = new Part(subscription);
        Step step = readShards(subscription, part);
        if (step == Step.ENDED) {
            return Step.ENDED;
        }
        send(subscription, part.out);
        if (step == Step.CAUGHT_UP && part.ahead) {
            return ahead(subscription, nowNanos);
        }
        return step;
    }

    /** Result of one step. */
    private static final class Part {
        final long[] position;
        final StringBuilder out = new StringBuilder();
        long readBytes;
        boolean advanced;
        boolean caughtUp = true;
        boolean ahead;

        Part(Subscription subscription) {
            position = subscription.position;
        }

        /** Approximate size in bytes; the events are mostly ASCII. */
        long size() {
            return Math.max(readBytes, out.length());
        }
    }

    private Step readShards(Subscription subscription, Part part) {
        long[] at = tailer.positions();
        int first = subscription.nextShard;
        for (int i = 0; i < at.length; i++) {
            int shard = (first + i) % at.length;
            if (!subscription.filter.concerns(shard)) {
                part.position[shard] = Math.max(part.position[shard], at[shard]);
                continue;
            }
            if (part.position[shard] < at[shard]) {
                if (!hasBufferSpace(subscription, part)) {
                    subscription.nextShard = shard;
                    part.caughtUp = false;
                    break;
                }
                if (read(subscription, shard, part)) {
                    return Step.ENDED;
                }
                part.caughtUp &= part.position[shard] >= at[shard];
            }
            part.ahead |= part.position[shard] > at[shard];
        }
        if (part.caughtUp) {
            open(subscription);
            return Step.CAUGHT_UP;
        }
        return part.advanced ? Step.ADVANCED : Step.WAITING;
    }

    private boolean hasBufferSpace(Subscription subscription, Part part) {
        if (subscription.unsentBytes() + part.size() > UNSENT_BYTES_FOR_MORE) {
            return false;
        }
        boolean fits = allUnsent.fits(subscription, part.size() + READ_BYTES_MAX);
        if (!fits) {
            // Rows that another store has sent are dropped, and read again later. If they waited here, no limit would
            // count their bytes.
            subscription.reading = null;
        }
        return fits;
    }

    private static Step ahead(Subscription subscription, long nowNanos) {
        if (nowNanos - subscription.sinceNanos > AHEAD_NANOS_MAX) {
            subscription.finish(() -> subscription.sink.compacted(
                    "the cursor is newer than the data of this cluster. List the keys, and start a new watch"));
            return Step.ENDED;
        }
        return Step.WAITING;
    }

    /**
     * Finds a shard whose local history does not reach back to the position. Called before the client is told anything.
     */
    private OptionalInt compactedShard(Subscription subscription) {
        for (int shard = 0; shard < subscription.position.length; shard++) {
            long at = subscription.position[shard];
            boolean gone = subscription.filter.concerns(shard)
                    && source.local(shard)
                            .map(Replica::kv)
                            .filter(kv -> at < kv.revision() && at + 1 < kv.historyFirst())
                            .isPresent();
            if (gone) {
                return OptionalInt.of(shard);
            }
        }
        return OptionalInt.empty();
    }

    private static Step checkProgress(Subscription subscription, long nowNanos) {
        if (subscription.stuckSinceNanos == 0) {
            subscription.stuckSinceNanos = nowNanos;
        } else if (nowNanos - subscription.stuckSinceNanos > STUCK_NANOS_MAX) {
            subscription.finish(() -> subscription.sink.tooSlow("the client has read no event for five minutes"));
            return Step.ENDED;
        }
        return Step.WAITING;
    }

    /** Reads the next part of a shard's history. Returns whether the watch has ended. */
    private boolean read(Subscription subscription, int shard, Part part) {
        long after = part.position[shard];
        // The recent rows reach the feed, so they are better than a page that ends before it.
        Optional<HistoryPages.Page> cached = pages.with(shard, after + 1)
                .filter(page -> page.last() >= tailer.positions()[shard]
                        || tailer.recent(shard, after).isEmpty());
        if (cached.isPresent()) {
            if (subscription.readingShard == shard) {
                subscription.reading = null;
            }
            open(subscription);
            encode(subscription.filter, shard, cached.get(), part);
            return false;
        }
        try {
            Optional<HistoryRows> recent = tailer.recent(shard, after);
            if (recent.isEmpty() && skip(subscription, shard, part)) {
                return false;
            }
            Optional<HistoryRows> rows = recent.or(() -> readRows(subscription, shard, after));
            return rows.isPresent() && take(subscription, shard, rows.get(), part);
        } catch (CompletionException | IOException notNow) {
            return false;
        }
    }

    /** Passes over the events of other keys without their values. Returns whether the watch has advanced. */
    private boolean skip(Subscription subscription, int shard, Part part) throws IOException {
        if (behind.size() > SKIPPING_WATCHES_MAX || subscription.reading != null) {
            return false;
        }
        long after = part.position[shard];
        long passed = source.skip(shard, after, tailer.positions()[shard], subscription.filter, READ_BYTES_MAX);
        if (passed == after) {
            return false;
        }
        open(subscription);
        part.position[shard] = passed;
        part.readBytes += READ_BYTES_MAX;
        part.advanced = true;
        return true;
    }

    /** Reads rows from the local replica, or from another store: for one shard at a time, in turn. */
    private Optional<HistoryRows> readRows(Subscription subscription, int shard, long after) {
        CompletableFuture<HistoryRows> reading = subscription.reading;
        if (reading != null && subscription.readingShard != shard) {
            return Optional.empty();
        }
        if (reading == null) {
            reading = source.read(shard, after, READ_BYTES_MAX);
            if (!reading.isDone()) {
                subscription.reading = reading;
                subscription.readingShard = shard;
                reading.whenComplete((rows, failed) -> signal.run());
                return Optional.empty();
            }
        }
        if (!reading.isDone()) {
            return Optional.empty();
        }
        subscription.reading = null;
        return Optional.of(reading.join());
    }

    private boolean take(Subscription subscription, int shard, HistoryRows rows, Part part) throws IOException {
        List<HistoryEvent> events = rows.after(part.position[shard]);
        boolean gap = !events.isEmpty() && events.getFirst().revision() != part.position[shard] + 1;
        if (rows.compacted() || gap) {
            compacted(subscription, shard);
            return true;
        }
        open(subscription);
        if (!events.isEmpty()) {
            long bytes =
                    rows.rows().stream().mapToLong(row -> row.bytes().length).sum();
            encode(subscription.filter, shard, pages.add(shard, events, bytes), part);
        }
        return false;
    }

    private void encode(Filter filter, int shard, HistoryPages.Page page, Part part) {
        // The feed has not delivered the events after its position yet.
        long to = Math.min(page.last(), tailer.positions()[shard]);
        part.readBytes += page.rowBytesAfter(part.position[shard]);
        for (HistoryEvent event : page.select(filter, part.position[shard], to)) {
            part.position[shard] = event.revision();
            filter.encode(part.out, shard, event, cursor.apply(part.position));
        }
        part.position[shard] = to;
        part.advanced = true;
    }

    private void open(Subscription subscription) {
        if (!subscription.opened) {
            subscription.opened = true;
            String from = cursor.apply(subscription.position);
            subscription.onLoop(() -> subscription.sink.open(from));
        }
    }

    private static void send(Subscription subscription, StringBuilder out) {
        if (!out.isEmpty()) {
            Buffer bytes = Buffer.buffer(out.toString());
            subscription.count(bytes.length());
            subscription.context.runOnContext(now -> subscription.write(bytes));
        }
    }

    static void compacted(Subscription subscription, int shard) {
        subscription.finish(() -> subscription.sink.compacted("shard " + shard
                + " no longer has the events after this cursor. List the keys, and start a new watch"));
    }

    /** Sends every open watch a heartbeat with its position. */
    void heartbeat() {
        for (Subscription subscription : behind) {
            if (subscription.opened && subscription.unsentBytes() < UNSENT_BYTES_FOR_MORE) {
                StringBuilder out = new StringBuilder();
                subscription.filter.encoding().progress(out, cursor.apply(subscription.position));
                send(subscription, out);
            }
        }
    }

    List<Subscription> all() {
        return List.copyOf(behind);
    }

    /** Ends the watches that a shard concerns, or all watches for -1. */
    void end(int shard, String why) {
        behind.stream()
                .filter(subscription -> shard < 0 || subscription.filter.concerns(shard))
                .forEach(subscription -> subscription.finish(() -> subscription.sink.end(why)));
        sweep();
    }
}
