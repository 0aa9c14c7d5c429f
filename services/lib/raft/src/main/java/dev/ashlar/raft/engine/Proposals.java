package dev.ashlar.raft.engine;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import dev.ashlar.raft.Command;
import dev.ashlar.raft.CommandCosts;
import dev.ashlar.raft.wire.Operation;

/**
 * Proposes the commands of a group. Commands wait in a {@link CommandQueue} and become one log entry when fewer than
 * {@link CommandQueue#IN_FLIGHT_MAX} entries are in flight. A submitter does not wake the engine while that limit is
 * reached, because the engine checks the queue when an entry completes.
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
    private final CommandQueue queue;

    /** Whether the engine will check the queue without being woken. */
    private final AtomicBoolean posted = new AtomicBoolean();

    /** @param proposeLater schedules {@link #propose} for this turn, or for the end of the running sync */
    Proposals(Engine engine, CommandCosts costs, Replicator replicator, Runnable proposeLater) {
        this.engine = engine;
        this.replicator = replicator;
        this.proposeLater = proposeLater;
        this.queue = new CommandQueue(
                costs,
                task -> engine.post(() -> {
                    task.run();
                    proposeLater.run();
                }));
    }

    /** Queues a command, or fails it when the queue is full. */
    void submit(Command command) {
        queue.offer(command, engine.clockNanos());
        if (!posted.get() && posted.compareAndSet(false, true)) {
            engine.post(proposeLater);
        }
    }

    /**
     * Proposes as many entries as may be in flight. Must only be called on the leader.
     *
     * @param term the leader's term
     * @param isCaughtUp whether the entries of earlier terms are visible; call again when they are
     */
    void propose(int term, boolean isCaughtUp) {
        while (queue.mayPropose()) {
            posted.set(false);
            if (engine.log().full()) {
                queue.failAll(Command.Failure.DISK_FULL);
                return;
            }
            EntryDraft entry = queue.take(engine.now(), isCaughtUp);
            if (entry.isEmpty()) {
                return;
            }
            if (entry.isValidIn(term)) {
                propose(entry);
            } else {
                // A command was checked in another term. That takes a change of leaders during its submission and is
                // rare, so all commands of the entry fail, and can be retried.
                queue.completed(entry);
                entry.batch().origins().forEach(command -> command.failed(Command.Failure.NOT_LEADER));
            }
        }
        // The engine checks the queue again when an entry in flight completes.
        posted.set(true);
    }

    private void propose(EntryDraft entry) {
        Operation.Batch batch = entry.batch();
        replicator.replicate(batch).whenComplete((index, error) -> {
            queue.completed(entry);
            proposeLater.run();
            if (error != null) {
                Command.Failure failure = Futures.failureOf(error);
                batch.origins().forEach(command -> command.failed(failure));
            }
        });
    }

    /**
     * Fails all queued commands because this replica is not the leader. Entries in flight may never complete, so the
     * next submitter wakes the engine.
     */
    void refuse() {
        posted.set(false);
        queue.failAll(Command.Failure.NOT_LEADER);
    }

    /** Must be called periodically in every role, since a former leader gets no commands. */
    void forgetUnusedTenants() {
        queue.forgetUnusedTenants(engine.now());
    }

    /** Fails all queued commands because this replica has stopped for good. */
    void halted() {
        queue.failAll(Command.Failure.NOT_LEADER);
    }
}
