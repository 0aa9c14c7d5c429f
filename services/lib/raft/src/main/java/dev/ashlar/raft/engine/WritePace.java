package dev.ashlar.raft.engine;

import java.io.IOException;

import dev.ashlar.raft.StateMachine;
import dev.ashlar.raft.wire.Operation;

/**
 * Decides when a replica writes its applied entries, which makes them visible to readers.
 *
 * <ol>
 *   <li>At the end of the turn if somebody waits: a client for an outcome, or a reader (S2). A leader may have readers
 *       at any time. A follower has readers while {@link FollowerReads} wait for the state.
 *   <li>A follower writes at once after an idle period, and otherwise every {@link #PERIOD_NANOS}, so that several
 *       entries share one write. With many shards and few clients an entry contains one or two commands, and most of
 *       the cost of a write does not depend on its size.
 *   <li>Entries that could not be written because the disk is full are retried.
 * </ol>
 *
 * <p>Engine thread only.
 */
final class WritePace {
    /** Maximum delay before a follower's readers see applied entries, in nanoseconds. */
    static final long PERIOD_NANOS = 5_000_000;

    private final StateMachine state;
    private final Engine engine;
    private final Runnable touch;
    private boolean due;
    private boolean awaited;
    private boolean scheduled;
    private long writtenNanos;

    /** @param touch causes a call of {@link #endTurn} in the same turn */
    WritePace(StateMachine state, Engine engine, Runnable touch) {
        this.state = state;
        this.engine = engine;
        this.touch = touch;
        this.writtenNanos = engine.now();
    }

    /** Called after the state has applied an operation. */
    void applied(Operation operation) {
        due = true;
        awaited |=
                operation instanceof Operation.Batch batch && !batch.origins().isEmpty();
    }

    /**
     * Makes a write due although no commands were applied. Either the applied index has moved past an entry without
     * commands, and a snapshot at that index must contain the new applied index, or a full disk has failed a write.
     */
    void advanced() {
        due = true;
    }

    /**
     * Writes now, or schedules the write for a later turn.
     *
     * @param hasReaders whether readers may wait for the applied entries
     * @return false when the write is due but the state refuses it, because it would have to wait
     */
    boolean endTurn(boolean hasReaders) throws IOException {
        if (!due) {
            return true;
        }
        long waitNanos = hasReaders || awaited ? 0 : writtenNanos + PERIOD_NANOS - engine.now();
        if (waitNanos <= 0) {
            if (!state.tryWrite()) {
                return false;
            }
            state.endOfTurn();
            due = false;
            awaited = false;
            writtenNanos = engine.now();
        } else if (!scheduled) {
            scheduled = true;
            engine.schedule(waitNanos, () -> {
                scheduled = false;
                touch.run();
            });
        }
        return true;
    }

    /** Whether all applied entries are visible to readers. */
    boolean isWritten() {
        return !due;
    }
}
