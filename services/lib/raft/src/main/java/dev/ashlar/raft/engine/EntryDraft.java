package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.List;

import dev.ashlar.common.Limits;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.engine.TenantQueue.Queued;
import dev.ashlar.raft.wire.Operation;

/** The commands that {@link CommandQueue} has chosen for one log entry. Engine thread only. */
final class EntryDraft {
    /**
     * Limit for the rows of an entry with commands of several tenants. It is lower than for a single tenant, because
     * each tenant waits for the work of the others.
     */
    static final int SHARED_ROWS_MAX = Limits.ENTRY_ROWS_MAX / 4;

    private final List<Queued> chosen = new ArrayList<>();
    private final List<byte[]> encoded = new ArrayList<>();
    private final List<Command> origins = new ArrayList<>();
    private long bytes;
    private long rows;
    private long memoryBytes;
    private boolean isShared;

    /**
     * Whether the entry can take another command. The command that reaches the limit of rows or memory is still taken,
     * as the last one.
     */
    boolean hasRoomFor(Queued next) {
        return rows < (isSharedWith(next) ? SHARED_ROWS_MAX : Limits.ENTRY_ROWS_MAX)
                && memoryBytes < Limits.ENTRY_MEMORY_BYTES_MAX
                && encoded.size() < Limits.BATCH_COMMANDS_MAX
                && (bytes == 0 || bytes + next.bytes <= Limits.BATCH_BYTES_MAX);
    }

    private boolean isSharedWith(Queued next) {
        return isShared || (!chosen.isEmpty() && chosen.getFirst().command.tenant() != next.command.tenant());
    }

    void add(Queued next) {
        isShared = isSharedWith(next);
        chosen.add(next);
        // The bytes of keep-alives do not count. A steady stream of them would otherwise keep a command of the largest
        // size out of every entry.
        bytes += next.command.priority() == Command.Priority.KEEP_ALIVE ? 0 : next.bytes;
        rows += next.work.rows();
        memoryBytes += next.work.memoryBytes();
        encoded.add(next.command.bytes());
        origins.add(next.command);
    }

    /** Whether all commands may be appended in a term ({@link Command#term}). */
    boolean isValidIn(int term) {
        for (Queued queued : chosen) {
            if (queued.command.term() != Command.ANY_TERM && queued.command.term() != term) {
                return false;
            }
        }
        return true;
    }

    boolean isEmpty() {
        return chosen.isEmpty();
    }

    List<Queued> chosen() {
        return chosen;
    }

    Operation.Batch batch() {
        return new Operation.Batch(encoded, origins);
    }
}
