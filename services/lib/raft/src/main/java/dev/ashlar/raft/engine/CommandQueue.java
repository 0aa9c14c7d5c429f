package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import dev.ashlar.common.Limits;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.wire.Operation;

/**
 * Queue of a group's commands that wait for the next log entry. Any thread may add commands; the engine takes them in
 * batches. At most {@link #IN_FLIGHT_MAX} entries are in flight. Commands that arrive meanwhile share the next entry,
 * so batches grow with the load and no command waits for a timer.
 */
final class CommandQueue {
    /**
     * Maximum number of proposed entries of a group that are not applied yet. With one, the disk would be idle while
     * responses travel.
     */
    static final int IN_FLIGHT_MAX = 2;

    private final Queue<Command> commands = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean posted = new AtomicBoolean();

    /** Adds a command unless the queue is full. */
    boolean offer(Command command) {
        int length = length(command);
        int commandsNow = count.incrementAndGet();
        long bytesNow = bytes.addAndGet(length);
        if (commandsNow > Limits.SHARD_QUEUE_COMMANDS_MAX || bytesNow > Limits.SHARD_QUEUE_BYTES_MAX) {
            count.decrementAndGet();
            bytes.addAndGet(-length);
            return false;
        }
        commands.add(command);
        return true;
    }

    /**
     * Whether the submitter must wake the engine: true for the first call after {@link #clearPosted}. The engine calls
     * this method itself when it will check the queue anyway. Any thread.
     */
    boolean markPosted() {
        return !posted.get() && posted.compareAndSet(false, true);
    }

    /** Called before the engine checks the queue: the next submitter wakes the engine again. */
    void clearPosted() {
        posted.set(false);
    }

    boolean isEmpty() {
        return commands.isEmpty();
    }

    private static int length(Command command) {
        int length = 0;
        for (Command part : command.parts()) {
            length += part.bytes().length;
        }
        return length;
    }

    /**
     * Removes and returns the next batch, without commands when the queue is empty. The command that reaches a limit is
     * the last of its batch. Engine thread.
     */
    Operation.Batch take() {
        List<byte[]> encoded = new ArrayList<>();
        List<Command> origins = new ArrayList<>();
        long batchBytes = 0;
        int taken = 0;
        long rows = 0;
        while (rows < Limits.ENTRY_ROWS_MAX && encoded.size() < Limits.BATCH_COMMANDS_MAX) {
            Command next = commands.peek();
            if (next == null || (taken > 0 && batchBytes + length(next) > Limits.BATCH_BYTES_MAX)) {
                break;
            }
            commands.poll();
            taken++;
            batchBytes += length(next);
            rows += next.rows();
            for (Command part : next.parts()) {
                encoded.add(part.bytes());
                origins.add(part);
            }
        }
        count.addAndGet(-taken);
        bytes.addAndGet(-batchBytes);
        return new Operation.Batch(encoded, origins);
    }

    /** Fails all queued commands, of which nothing was appended. Engine thread. */
    void failAll(Command.Failure failure) {
        for (Operation.Batch batch = take(); !batch.commands().isEmpty(); batch = take()) {
            for (Command command : batch.origins()) {
                command.failed(failure);
            }
        }
    }
}
