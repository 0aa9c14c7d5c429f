package dev.ashlar.raft.engine;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

import dev.ashlar.raft.Command;
import dev.ashlar.raft.LogEntry;
import dev.ashlar.raft.Scope;
import dev.ashlar.raft.StateMachine;
import dev.ashlar.raft.log.LogPosition;
import dev.ashlar.raft.state.StateDiskFullException;
import dev.ashlar.raft.wire.Entry;
import dev.ashlar.raft.wire.Operation;

/**
 * Applies the committed entries of one replica in order, without delaying heartbeats (ADR 017).
 *
 * <ol>
 *   <li>The engine thread applies a light entry at once, unless the turn is already long.
 *   <li>Any other entry, and every entry after it, waits in the backlog. The backlog loads no payloads in advance, so
 *       {@link PayloadCache} bounds their memory.
 *   <li>At the end of the turn a {@link Job} starts on the {@link ApplyThread}. The job applies the first entries of
 *       the backlog, and writes them. A job also takes over a write that would block the engine thread (a write stall).
 *   <li>When the job has returned, the engine thread reports the outcomes and continues with the backlog.
 * </ol>
 *
 * <p>Engine thread only, except for {@link Job#run}. The engine does not change the state while a job runs.
 */
final class Applier {
    /** Time slice: a turn or a job that has run for this long begins to apply no further entry. */
    private static final long SLICE_NANOS = 20_000_000;

    /** Limit for the commands that share one write of the state. A larger entry is heavy. */
    private static final int SLICE_BYTES = 512 << 10;

    private static final int JOB_ENTRIES_MAX = 256;

    /** A backlog is full from this length on, once its first entry has waited for {@link #FULL_AFTER_NANOS}. */
    static final int FULL_ENTRIES = 64;

    private static final long FULL_AFTER_NANOS = 500_000_000;

    /** Duration from which a job counts as hanging. The heaviest entries take a few seconds. */
    static final long HANGS_AFTER_NANOS = 10_000_000_000L;

    /** The replica that owns the state machine. */
    interface Owner {
        /** The entry that is being committed. */
        Entry entry(long index);

        /** Causes a call of {@link #endTurn} in the same turn. */
        void touch();

        void stateFailed(Exception cause);
    }

    /** A committed entry that is not applied yet. A membership change or an empty entry has no batch. */
    private record Pending(Entry entry, Optional<Operation.Batch> batch, long sinceNanos) {}

    private record Waiter(long index, Runnable task) {}

    private final StateMachine state;
    private final Engine engine;
    private final ApplyThread thread;
    private final Owner owner;
    private final WritePace pace;
    private final Visibility visibility;
    private final NavigableMap<Long, Pending> backlog = new TreeMap<>();
    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private Optional<Job> job = Optional.empty();
    private Runnable released = () -> {};
    private long committedIndex;
    private long unwrittenBytes;
    private boolean stopped;

    Applier(StateMachine state, Engine engine, ApplyThread thread, Owner owner) {
        this.state = state;
        this.engine = engine;
        this.thread = thread;
        this.owner = owner;
        this.pace = new WritePace(state, engine, owner::touch);
        this.visibility = new Visibility(state.appliedIndex());
    }

    /** Any thread. */
    Visibility visibility() {
        return visibility;
    }

    /** Takes the next committed entry. Skips an entry that the state contains already. */
    void committed(long index, Optional<Operation.Batch> batch) throws IOException {
        committedIndex = index;
        if (stopped) {
            batch.ifPresent(dropped -> reportUnknown(dropped.origins()));
        } else if (index > state.appliedIndex() && (isBehind() || !applyIfLight(index, batch))) {
            backlog.put(index, new Pending(owner.entry(index), batch, awakeNanos()));
            if (batch.isEmpty()) {
                visibility.deferred(index, Scope.NONE, engine.now());
            } else if (batch.get().origins().isEmpty()) {
                // Scopes matter only to the leader that proposed the entry, and other replicas might have to load the
                // payload to find them.
                visibility.deferred(index, Scope.ALL, engine.now());
            } else {
                batch.get()
                        .commands()
                        .forEach(command -> visibility.deferred(index, state.scopeOf(command), engine.now()));
            }
        }
    }

    private boolean applyIfLight(long index, Optional<Operation.Batch> batch) throws IOException {
        if (batch.isEmpty()) {
            state.advance(index);
            pace.advanced();
            return true;
        }
        if (thread.takesAllEntries() || engine.clockNanos() - engine.now() >= SLICE_NANOS) {
            return false;
        }
        LogEntry entry = new LogEntry(index, batch.get().commands(), batch.get().origins());
        long bytes = unwrittenBytes + bytesOf(entry);
        if (bytes > SLICE_BYTES || state.isHeavy(entry)) {
            return false;
        }
        unwrittenBytes = bytes;
        apply(entry);
        pace.applied(batch.get());
        return true;
    }

    private void apply(LogEntry entry) throws IOException {
        try {
            state.apply(entry);
        } catch (StateDiskFullException e) {
            // Only a write can wait for disk space. A part of this entry may be applied already, so the entry cannot be
            // retried.
            throw new IOException(e.getMessage(), e);
        }
    }

    private static long bytesOf(LogEntry entry) {
        long bytes = 0;
        for (byte[] command : entry.commands()) {
            bytes += command.length;
        }
        return bytes;
    }

    /** Runs a task at the end of the turn in which all entries committed so far are visible; never after a stop. */
    void whenVisible(Runnable task) {
        if (!stopped) {
            waiters.add(new Waiter(committedIndex, task));
            owner.touch();
        }
    }

    /**
     * Writes the applied entries when that is due, and starts a job if one is needed.
     *
     * @param hasReaders whether readers may wait for the applied entries
     */
    void endTurn(boolean hasReaders) throws IOException {
        if (stopped) {
            return;
        }
        if (job.isEmpty()) {
            boolean isStalled = !pace.endTurn(hasReaders || !backlog.isEmpty());
            if (isStalled) {
                visibility.deferred(state.appliedIndex(), Scope.ALL, engine.now());
            } else if (pace.isWritten()) {
                written();
            }
            if (isStalled || !backlog.isEmpty()) {
                startJob();
            }
        }
        while (!waiters.isEmpty() && waiters.element().index <= visibility.index()) {
            waiters.remove().task.run();
        }
    }

    private void written() {
        unwrittenBytes = 0;
        visibility.written(state.appliedIndex());
    }

    private void startJob() {
        List<LogEntry> entries = new ArrayList<>();
        long bytes = 0;
        try {
            for (Pending next : backlog.values()) {
                if (next.batch.isEmpty() || bytes >= SLICE_BYTES || entries.size() == JOB_ENTRIES_MAX) {
                    break;
                }
                // The copy loads the payload, which only the engine thread may do.
                Operation.Batch batch = next.batch.get();
                entries.add(new LogEntry(next.entry.getIndex(), List.copyOf(batch.commands()), batch.origins()));
                bytes += next.entry.payloadBytes();
            }
        } catch (RuntimeException unreadable) {
            owner.stateFailed(unreadable);
            return;
        }
        job = Optional.of(new Job(entries));
        thread.executor().execute(job.get());
    }

    /** Task that applies entries and writes the state on the apply thread. It has exclusive use of the state. */
    private final class Job implements Runnable {
        private final List<LogEntry> entries;
        private final long sinceNanos = awakeNanos();

        /**
         * The last entry that this job has applied; the state reports its outcomes. The engine thread reads this field
         * after the job has returned.
         */
        private long takenIndex;

        Job(List<LogEntry> entries) {
            this.entries = entries;
        }

        @Override
        public void run() {
            long beganNanos = engine.clockNanos();
            try {
                for (LogEntry entry : entries) {
                    apply(entry);
                    takenIndex = entry.index();
                    if (engine.clockNanos() - beganNanos >= SLICE_NANOS) {
                        break;
                    }
                }
                state.write();
                engine.post(() -> returned(Optional.empty()));
            } catch (IOException | RuntimeException e) {
                engine.post(() -> returned(Optional.of(e)));
            } catch (Error e) {
                engine.post(() -> engine.fail("unexpected failure on the apply thread: " + e, e));
            }
        }
    }

    private void returned(Optional<Exception> failure) {
        backlog.headMap(job.orElseThrow().takenIndex, true).clear();
        job = Optional.empty();
        owner.touch();
        if (failure.isEmpty()) {
            resume();
        } else if (failure.get() instanceof StateDiskFullException) {
            // The end of the turn repeats the write, and blocks the engine until it succeeds.
            pace.advanced();
        } else {
            owner.stateFailed(failure.get());
        }
        if (stopped) {
            dropBacklog();
            released.run();
        }
    }

    /** Reports the outcomes of a job, and applies the light entries that have waited behind it. */
    private void resume() {
        try {
            written();
            state.endOfTurn();
            while (!stopped
                    && !backlog.isEmpty()
                    && applyIfLight(backlog.firstKey(), backlog.firstEntry().getValue().batch)) {
                backlog.pollFirstEntry();
            }
        } catch (IOException | RuntimeException e) {
            owner.stateFailed(e);
        }
    }

    /** Whether committed entries wait in the backlog, or a job is running. */
    boolean isBehind() {
        return job.isPresent() || !backlog.isEmpty();
    }

    /** Whether this replica should accept no further entries: backpressure on a leader that applies faster. */
    boolean isFull() {
        return backlog.size() >= FULL_ENTRIES
                && awakeNanos() - backlog.firstEntry().getValue().sinceNanos >= FULL_AFTER_NANOS;
    }

    /** Whether a job has run for {@link #HANGS_AFTER_NANOS}, presumably because the disk hangs (S9). */
    boolean hangs() {
        return job.isPresent() && awakeNanos() - job.get().sinceNanos >= HANGS_AFTER_NANOS;
    }

    private long awakeNanos() {
        return engine.awakeClock().getAsLong();
    }

    /**
     * Records the new position of an entry that the shared log has moved. The backlog may hold an entry that
     * MicroRaft's log has already dropped.
     */
    void entryMoved(long index, LogPosition position) {
        Pending pending = backlog.get(index);
        if (pending != null) {
            pending.entry.stored(position, engine.log()::read);
        }
    }

    /** Applies nothing more after the running job. The next start finds the backlog in the log. */
    void stop() {
        stopped = true;
        waiters.clear();
        if (job.isEmpty()) {
            dropBacklog();
        }
    }

    /** Runs a task as soon as the state may be closed. Must be called after {@link #stop}, at most once. */
    void whenReleased(Runnable task) {
        if (job.isEmpty()) {
            task.run();
        } else {
            released = task;
        }
    }

    private void dropBacklog() {
        while (!backlog.isEmpty()) {
            backlog.pollFirstEntry().getValue().batch.ifPresent(batch -> reportUnknown(batch.origins()));
        }
    }

    private static void reportUnknown(List<Command> origins) {
        origins.forEach(origin -> origin.failed(Command.Failure.UNKNOWN));
    }
}
