package dev.ashlar.raft.engine;

import java.util.concurrent.CompletableFuture;

import dev.ashlar.raft.Command;
import dev.ashlar.raft.wire.Operation;

/**
 * Proposes the commands of a group. Commands wait in a {@link CommandQueue} and become one log entry when fewer than
 * {@link CommandQueue#IN_FLIGHT_MAX} entries are in flight. A submitter wakes the engine only when no entry is in
 * flight that will check the queue at its end.
 *
 * <p>{@link #submit} is called from any thread, everything else on the engine thread.
 */
final class Proposals {
    /**
     * Appends a batch to the log. The future completes when the batch is applied, or with a failure for
     * {@link Futures#failureOf}.
     */
    interface Replicator {
        CompletableFuture<?> replicate(Operation.Batch batch);
    }

    private final Engine engine;
    private final Replicator replicator;
    private final Runnable proposeLater;
    private final CommandQueue queue = new CommandQueue();
    private int inFlight;

    /** @param proposeLater schedules {@link #propose} for this turn, or for the end of the running sync */
    Proposals(Engine engine, Replicator replicator, Runnable proposeLater) {
        this.engine = engine;
        this.replicator = replicator;
        this.proposeLater = proposeLater;
    }

    /** Queues a command, or fails it when the queue is full. */
    void submit(Command command) {
        if (!queue.offer(command)) {
            command.failed(Command.Failure.OVERLOADED);
        } else if (queue.markPosted()) {
            engine.post(proposeLater);
        }
    }

    /**
     * Proposes queued commands until {@link CommandQueue#IN_FLIGHT_MAX} entries are in flight. Must only be called on
     * the leader.
     */
    void propose() {
        while (inFlight < CommandQueue.IN_FLIGHT_MAX) {
            queue.clearPosted();
            if (queue.isEmpty()) {
                return;
            }
            if (engine.log().full()) {
                queue.failAll(Command.Failure.DISK_FULL);
                return;
            }
            propose(queue.take());
        }
        // The end of an entry in flight checks the queue again.
        queue.markPosted();
    }

    private void propose(Operation.Batch batch) {
        inFlight++;
        replicator.replicate(batch).whenComplete((index, error) -> {
            inFlight--;
            proposeLater.run();
            if (error != null) {
                Command.Failure failure = Futures.failureOf(error);
                batch.origins().forEach(command -> command.failed(failure));
            }
        });
    }

    /**
     * Fails all queued commands because this replica is not the leader. Entries in flight may never end, so the next
     * submitter wakes the engine.
     */
    void refuse() {
        queue.clearPosted();
        queue.failAll(Command.Failure.NOT_LEADER);
    }

    /** Fails all queued commands because this replica has stopped for good. */
    void halted() {
        queue.failAll(Command.Failure.NOT_LEADER);
    }
}
