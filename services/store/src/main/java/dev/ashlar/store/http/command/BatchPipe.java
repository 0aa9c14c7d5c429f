package dev.ashlar.store.http.command;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.kv.command.KvCommand;

/**
 * Pipeline that submits a batch's writes to their shards, and emits the results in the order of the writes.
 *
 * <ol>
 *   <li>Writes are submitted in groups, and each shard has at most one group in flight. So the writes of one key are
 *       applied in order, and shards do not wait for each other.
 *   <li>A result waits for all earlier results. For backpressure, the caller must stop adding writes while the pipe is
 *       {@link #full()}, and check again in the {@code emitted} callback that it gave the constructor.
 * </ol>
 *
 * <p>Confined to one event loop.
 */
final class BatchPipe {
    static final int WINDOW_ITEMS = 2_048;
    static final long WINDOW_BYTES = 4L << 20;
    private static final int GROUP_ITEMS = 256;
    private static final long GROUP_BYTES = 1 << 20;

    /** Submits writes to one shard, in their order. See {@link Commands#submit}. */
    @FunctionalInterface
    interface Submit {
        /**
         * Submits the writes to the shard's leader, and calls {@code done} once with the list of their outcomes. If
         * this method throws, nothing was submitted.
         */
        void to(int shard, List<CommandCall> calls, Consumer<List<Outcome>> done);
    }

    /**
     * Tells the client which write of its batch a result belongs to.
     *
     * @param line the write's line in an NDJSON request body, from 1; 0 if the body is a single JSON document, whose
     *     results are identified by their position
     * @param key empty if the key could not be parsed
     */
    record Origin(long line, String key) {}

    private static final class Entry {
        private final Origin origin;
        private final long bytes;
        private final Optional<CommandCall> call;
        private Outcome outcome;

        Entry(Origin origin, long bytes, Optional<CommandCall> call) {
            this.origin = origin;
            this.bytes = bytes;
            this.call = call;
        }
    }

    private static final class Lane {
        private final int shard;
        private final Deque<Entry> waiting = new ArrayDeque<>();
        private boolean busy;

        Lane(int shard) {
            this.shard = shard;
        }
    }

    private final Submit submit;
    private final BiConsumer<Origin, Outcome> emit;
    private final Runnable emitted;
    private final Map<Integer, Lane> lanes = new HashMap<>();
    private final Deque<Entry> order = new ArrayDeque<>();
    private long bytes;
    private boolean stopped;

    /**
     * Creates a pipeline for the writes of one batch.
     *
     * @param emit receives the result of each write, in the order in which the writes were added
     * @param emitted called after each series of {@code emit} calls, so that the caller can flush the response and add
     *     more writes
     */
    BatchPipe(Submit submit, BiConsumer<Origin, Outcome> emit, Runnable emitted) {
        this.submit = submit;
        this.emit = emit;
        this.emitted = emitted;
    }

    boolean full() {
        return order.size() >= WINDOW_ITEMS || bytes >= WINDOW_BYTES;
    }

    /** Estimated memory in bytes of the batch's writes whose results are still pending. Used for backpressure. */
    long bytes() {
        return bytes;
    }

    boolean isEmpty() {
        return order.isEmpty();
    }

    /** Drops the writes that have not been submitted, and emits no further result. */
    void stop() {
        stopped = true;
        lanes.values().forEach(lane -> lane.waiting.clear());
        order.clear();
    }

    /** Records the error of a batch item that was refused. The error is emitted after all earlier items' results. */
    void refused(Origin origin, ApiException problem) {
        Entry entry = new Entry(origin, 0, Optional.empty());
        entry.outcome = new Outcome.Failed(problem);
        order.addLast(entry);
        emitReady();
    }

    /** Queues a write until the next {@link #send}. */
    void offer(int shard, long line, CommandCall call) {
        long size = call.command() instanceof KvCommand.Put put ? put.value().length + 256L : 256L;
        Entry entry = new Entry(new Origin(line, BatchItem.key(call.command())), size, Optional.of(call));
        bytes += size;
        order.addLast(entry);
        lanes.computeIfAbsent(shard, Lane::new).waiting.addLast(entry);
    }

    /**
     * Submits the queued writes. Queue all available writes before calling this, so that the writes to a shard can
     * share one Raft log entry.
     */
    void send() {
        lanes.values().forEach(this::send);
    }

    /** Like {@link #send}, with all queued writes of a shard in one group. For a batch of bounded size. */
    void sendUndivided() {
        lanes.values().forEach(lane -> send(lane, Integer.MAX_VALUE, Long.MAX_VALUE));
    }

    private void send(Lane lane) {
        send(lane, Math.min(GROUP_ITEMS, Limits.BATCH_COMMANDS_MAX), GROUP_BYTES);
    }

    private void send(Lane lane, int itemsMax, long bytesMax) {
        if (lane.busy || lane.waiting.isEmpty()) {
            return;
        }
        List<Entry> group = new ArrayList<>();
        List<CommandCall> calls = new ArrayList<>();
        long groupBytes = 0;
        while (!lane.waiting.isEmpty()
                && group.size() < itemsMax
                && (group.isEmpty() || groupBytes + lane.waiting.getFirst().bytes <= bytesMax)) {
            Entry entry = lane.waiting.removeFirst();
            group.add(entry);
            calls.add(entry.call.orElseThrow());
            groupBytes += entry.bytes;
        }
        lane.busy = true;
        try {
            submit.to(lane.shard, calls, outcomes -> onOutcomes(lane, group, outcomes));
        } catch (ApiException refused) {
            // This group of writes could not be submitted to its shard. Fail only these writes, and continue with the
            // rest of the batch.
            onOutcomes(lane, group, Collections.nCopies(group.size(), new Outcome.Failed(refused)));
        }
    }

    private void onOutcomes(Lane lane, List<Entry> group, List<Outcome> outcomes) {
        lane.busy = false;
        if (stopped) {
            return;
        }
        for (int i = 0; i < group.size(); i++) {
            group.get(i).outcome = outcomes.get(i);
        }
        send(lane);
        emitReady();
    }

    private void emitReady() {
        boolean any = false;
        while (!order.isEmpty() && order.getFirst().outcome != null) {
            Entry entry = order.removeFirst();
            bytes -= entry.bytes;
            emit.accept(entry.origin, entry.outcome);
            any = true;
        }
        if (any) {
            emitted.run();
        }
    }
}
