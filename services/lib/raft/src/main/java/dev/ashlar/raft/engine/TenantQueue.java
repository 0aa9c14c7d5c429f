package dev.ashlar.raft.engine;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

import dev.ashlar.common.Limits;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.CommandCosts;

/** The queued commands of one tenant, and the apply time that it has used. Guarded by its {@link CommandQueue}. */
final class TenantQueue {
    /**
     * Apply time of a tenant's recent range commands above which its next one counts as heavy, and is alone in flight.
     */
    private static final long HEAVY_NANOS = 20_000_000;

    /** Estimated apply time of a row, and the time to replicate and write a byte. */
    private static final long ROW_NANOS = 10_000;

    private static final long BYTE_NANOS = 10;

    /** Whether the next command, apart from keep-alives, can be proposed. */
    enum State {
        IDLE,
        READY,
        MEASURING,
        /** The next command is measured again when no command of the tenant is in flight. */
        SETTLING
    }

    /** A command in the queue. */
    static final class Queued {
        final Command command;
        final int bytes;
        final long sinceNanos;

        CommandCosts.Work work;
        boolean isMeasured;

        Queued(Command command, long nowNanos) {
            int length = command.bytes().length;
            this.command = command;
            this.bytes = length;
            this.work = CommandCosts.Work.declaredBy(command);
            this.sinceNanos = nowNanos;
        }
    }

    final Deque<Queued> keepAlives = new ArrayDeque<>();

    /** Commands that were passed to a measurement. Their order is fixed, so that no expiry command overtakes them. */
    private final Deque<Queued> fixed = new ArrayDeque<>();

    private final Deque<Queued> expiries = new ArrayDeque<>();
    private final Deque<Queued> normal = new ArrayDeque<>();

    State state = State.IDLE;

    /** Number and size of the queued commands. */
    int count;

    long bytes;

    /** Proposed commands that are not visible yet, without keep-alives. */
    int inFlight;

    /**
     * Virtual start time of the next command, which orders the tenants. It must not change while the tenant is in the
     * priority queue of {@link CommandQueue}.
     */
    long startNanos;

    /** Apply time beyond the estimates, which {@link #startNanos} does not include yet. */
    long unchargedNanos;

    /** Decaying maximum of the apply times of this tenant's range commands. */
    private long rangeNanos;

    /** Arrival of the latest command. */
    long usedNanos;

    boolean isIdle() {
        return state == State.IDLE && count + inFlight == 0;
    }

    void add(Queued queued) {
        usedNanos = queued.sinceNanos;
        switch (queued.command.priority()) {
            case KEEP_ALIVE -> keepAlives.add(queued);
            case EXPIRY -> expiries.add(queued);
            case NORMAL -> normal.add(queued);
        }
    }

    /** The queue that has the next command other than a keep-alive; empty if there is none. */
    Deque<Queued> next() {
        return fixed.isEmpty() ? unfixed() : fixed;
    }

    private Deque<Queued> unfixed() {
        return expiries.isEmpty() ? normal : expiries;
    }

    /** Removes all commands. */
    void drainTo(List<Queued> drained) {
        for (Deque<Queued> queue : List.of(keepAlives, fixed, expiries, normal)) {
            drained.addAll(queue);
            queue.clear();
        }
        count = 0;
        bytes = 0;
        state = State.IDLE;
    }

    boolean canEvict() {
        return count > fixed.size();
    }

    /** Removes the newest command of the lowest priority. */
    Queued evict() {
        return !normal.isEmpty()
                ? normal.removeLast()
                : !expiries.isEmpty() ? expiries.removeLast() : keepAlives.removeLast();
    }

    /** Fixes the order of the next commands, about as many as fill one entry, and returns them for a measurement. */
    List<Queued> fix() {
        if (fixed.isEmpty()) {
            long size = 0;
            while (!unfixed().isEmpty() && size < Limits.BATCH_BYTES_MAX && fixed.size() < Limits.BATCH_COMMANDS_MAX) {
                fixed.add(unfixed().remove());
                size += fixed.getLast().bytes;
            }
        }
        return List.copyOf(fixed);
    }

    boolean isHeavy(Queued queued) {
        return queued.work.isHeavy() || (isRange(queued) && rangeNanos > HEAVY_NANOS);
    }

    /** Charges the tenant for a proposed command, by its estimated apply time and its size. */
    void proposed(Queued queued) {
        inFlight++;
        startNanos += estimatedNanos(queued) + BYTE_NANOS * queued.bytes;
    }

    /** Charges the tenant for the part of a command's actual apply time that exceeds the estimate. */
    void completed(Queued queued) {
        inFlight--;
        long nanos = queued.command.appliedNanos();
        unchargedNanos += Math.max(0, nanos - estimatedNanos(queued));
        if (isRange(queued)) {
            rangeNanos = Math.max(nanos, rangeNanos / 2);
        }
    }

    /**
     * Estimated apply time of a command. A range command declares the maximum number of rows, but may cover only a few
     * keys, such as the waiters of a lock. So it counts as one row here, and {@link #completed} charges the rest.
     */
    private static long estimatedNanos(Queued queued) {
        return ROW_NANOS * (isRange(queued) ? 1 : queued.work.rows());
    }

    private static boolean isRange(Queued queued) {
        return queued.work.rows() >= Limits.ENTRY_ROWS_MAX;
    }
}
