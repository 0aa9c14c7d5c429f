package dev.ashlar.raft.engine;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.raft.Pulse;
import dev.ashlar.raft.log.SharedLog;
import dev.ashlar.raft.state.StateDiskFullException;
import dev.ashlar.raft.transport.PeerTransport;

/**
 * Scheduler of all groups of a process. It works in turns, and has no threads or clocks of its own, so that a
 * simulation can run it as {@link EngineLoop} does. A turn:
 *
 * <ol>
 *   <li>Runs the posted tasks and their follow-up tasks.
 *   <li>Runs the timers that are due. They come after the messages, so that a process that was paused handles the
 *       waiting heartbeats before its election timers fire.
 *   <li>Proposes the commands of clients, unless a sync is running: an entry appended now would have to wait for the
 *       next sync anyway, and commands that arrive until then make fewer and larger entries, for all groups in the same
 *       turn.
 *   <li>Makes applied entries visible, on a follower a little later ({@link WritePace}), and responds to clients. That
 *       makes room for further entries, which are proposed at once. Heavy entries go to the apply thread
 *       ({@link Applier}).
 *   <li>Sends messages, then seals the pending writes of the log into one batch and starts a sync unless one is
 *       running.
 * </ol>
 *
 * <p>Each sync has a number. {@link #syncNumber()} is that of the next sync, which makes the present writes durable.
 * {@link Outbox} and the groups compare it with the newest completed sync.
 */
final class Engine {
    private static final Logger LOG = LoggerFactory.getLogger(Engine.class);

    /** Maximum number of posted tasks in one turn. The rest waits for the next turn, behind timers and commands. */
    private static final int TASKS_PER_TURN_MAX = 4_096;

    /** Delay before the engine retries a state whose disk was full. */
    private static final long DISK_FULL_RETRY_NANOS = 500_000_000;

    /**
     * How long the alarm about a slow link stays raised after the last sign of congestion. Only a leader can measure
     * congestion, so the signs end with the leadership.
     */
    private static final long LINK_ALARM_NANOS = 30_000_000_000L;

    private final LongSupplier clock;
    private final Random random;
    private final SharedLog log;
    private final Syncer syncer;
    private final Outbox outbox;
    private final Runnable wake;

    private final Queue<Runnable> posted = new ConcurrentLinkedQueue<>();
    /** Tasks that were posted before the present turn. */
    private final Deque<Runnable> taken = new ArrayDeque<>();

    private final Deque<Runnable> local = new ArrayDeque<>();
    private final Timers timers = new Timers();
    private final Map<Integer, RaftReplica> groups = new LinkedHashMap<>();
    private final Set<RaftReplica> toPropose = new LinkedHashSet<>();
    private final Set<RaftReplica> touched = new LinkedHashSet<>();
    private final List<Runnable> afterTurn = new ArrayList<>();

    private final TurnWatch watch;
    private final FollowerTimeout followerTimeout;
    private final RecentMaximum syncs;
    /**
     * The longest recent sync, for the alarm about a slow disk. The window is shorter than that of {@link #syncs}: long
     * enough that a heartbeat to the coordinators reports a slow sync, short enough that the alarm clears soon.
     */
    private final RecentMaximum recentSyncs;

    private final DiskSpeed diskSpeed;
    private final AtomicLong droppedMessages = new AtomicLong();

    private long nowNanos;
    private volatile LongConsumer syncListener = nanos -> {};
    private volatile IntConsumer leaderListener = group -> {};
    private long syncNumber = 1;
    private final List<Runnable> afterNextSync = new ArrayList<>();
    private boolean syncing;
    /** Start of the running sync, on {@link #awakeClock}. */
    private long syncBeganNanos;

    private volatile String fault = "";
    private volatile boolean blocked;
    private volatile boolean isDiskVerified = true;
    private volatile long linkAlarmUntilNanos = Long.MIN_VALUE;

    Engine(LongSupplier clock, Random random, SharedLog log, Syncer syncer, PeerTransport transport, Runnable wake) {
        this.clock = clock;
        this.random = random;
        this.log = log;
        this.syncer = syncer;
        this.outbox = new Outbox(transport);
        this.wake = wake;
        this.nowNanos = clock.getAsLong();
        this.watch = new TurnWatch(nowNanos);
        this.followerTimeout = new FollowerTimeout(watch::awakeNanos);
        this.syncs = new RecentMaximum(Duration.ofMinutes(1), nowNanos);
        this.recentSyncs = new RecentMaximum(Duration.ofSeconds(5), nowNanos);
        this.diskSpeed = new DiskSpeed(nowNanos);
    }

    // ---- any thread

    /** Runs a task in the next turn. Does nothing after the engine has stopped. */
    void post(Runnable task) {
        if (fault.isEmpty()) {
            posted.add(task);
            wake.run();
        }
    }

    /** Why the engine has stopped, or an empty string. */
    String fault() {
        return fault;
    }

    /**
     * Whether a state could not be written because its disk is full (S9). Turns then only retry that write, and
     * messages of peers and clients must not be queued. Clears by itself.
     */
    boolean blocked() {
        return blocked;
    }

    /** Health figures; {@code slowSyncNanos} is the duration from which a sync counts as slow. */
    Pulse pulse(long slowSyncNanos) {
        long now = clock.getAsLong();
        boolean diskSlow = recentSyncs.at(now) >= slowSyncNanos;
        return new Pulse(
                TimeUnit.NANOSECONDS.toMillis(watch.silenceNanos(now)),
                watch.slowTurns(),
                TimeUnit.NANOSECONDS.toMillis(watch.longestNanos(now)),
                TimeUnit.NANOSECONDS.toMillis(syncs.at(now)),
                diskSlow,
                !diskSlow && diskSpeed.isAlarmed(now),
                now < linkAlarmUntilNanos,
                droppedMessages.get());
    }

    void raiseLinkAlarm() {
        linkAlarmUntilNanos = clock.getAsLong() + LINK_ALARM_NANOS;
    }

    void onSync(LongConsumer listener) {
        syncListener = listener;
    }

    void onNewLeader(IntConsumer listener) {
        leaderListener = listener;
    }

    // ---- engine thread

    void messageDropped() {
        droppedMessages.incrementAndGet();
    }

    void newLeader(int group) {
        leaderListener.accept(group);
    }

    /** Runs one turn. Returns the nanoseconds until the next turn is due, unless a task is posted before. */
    long turn() {
        // The clock is read after the tasks are collected, so that every message of this turn was sent before the
        // turn's time (S2).
        for (Runnable task = poll(); task != null; task = poll()) {
            taken.add(task);
        }
        nowNanos = clock.getAsLong();
        watch.turnBegan(nowNanos);
        long nextNanos = act();
        long endNanos = clock.getAsLong();
        watch.turnEnded(endNanos, nextNanos);
        if (!posted.isEmpty() && !blocked) {
            return 0;
        }
        return nextNanos == Long.MAX_VALUE ? Long.MAX_VALUE : Math.max(0, nextNanos - endNanos);
    }

    private Runnable poll() {
        return taken.size() < TASKS_PER_TURN_MAX ? posted.poll() : null;
    }

    /** Runs the steps of a turn. Returns the time at which the next turn is due, unless a task is posted before. */
    private long act() {
        if (!fault.isEmpty()) {
            taken.clear();
            return Long.MAX_VALUE;
        }
        if (blocked && !retryBlockedTurn()) {
            return nowNanos + DISK_FULL_RETRY_NANOS;
        }
        noteSync();
        for (Runnable task = taken.poll(); task != null; task = taken.poll()) {
            run(task);
        }
        watch.stepDone(TurnWatch.Step.TASKS, clock.getAsLong());
        for (Runnable due = timers.pollDue(nowNanos); due != Timers.NONE; due = timers.pollDue(nowNanos)) {
            run(due);
        }
        watch.stepDone(TurnWatch.Step.TIMERS, clock.getAsLong());
        proposePending();
        watch.stepDone(TurnWatch.Step.PROPOSALS, clock.getAsLong());
        endTurn();
        while (!blocked && !syncing && !toPropose.isEmpty()) {
            proposePending();
            endTurn();
        }
        if (!blocked) {
            outbox.flush();
        }
        watch.stepDone(TurnWatch.Step.STATES, clock.getAsLong());
        if (!blocked) {
            startSync();
        }
        watch.stepDone(TurnWatch.Step.SYNC, clock.getAsLong());
        return blocked ? nowNanos + DISK_FULL_RETRY_NANOS : timers.nextNanos();
    }

    private void run(Runnable task) {
        runSafely(task);
        for (Runnable next = local.poll(); next != null; next = local.poll()) {
            runSafely(next);
        }
    }

    private void runSafely(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            // MicroRaft handles its own exceptions. Any other exception is a bug, and continuing could break a
            // guarantee.
            fail("unexpected failure on the engine thread: " + e, e);
        }
    }

    private void proposePending() {
        while (!syncing && !toPropose.isEmpty()) {
            List<RaftReplica> round = List.copyOf(toPropose);
            toPropose.clear();
            for (RaftReplica group : round) {
                run(group::proposePending);
            }
        }
    }

    private void endTurn() {
        // Iterates over a copy, because responses to clients may touch further groups. Any other work that they cause
        // is queued for the next turn.
        for (RaftReplica group : List.copyOf(touched)) {
            try {
                group.endTurn();
                touched.remove(group);
            } catch (StateDiskFullException e) {
                LOG.warn("group {}: {}; retrying until the disk has space", group.id(), e.getMessage());
                blocked = true;
                return;
            } catch (IOException e) {
                touched.remove(group);
                group.stateFailed(e);
            }
        }
        blocked = false;
        if (!afterTurn.isEmpty()) {
            List<Runnable> callbacks = List.copyOf(afterTurn);
            afterTurn.clear();
            callbacks.forEach(this::runSafely);
        }
    }

    /** Retries the end of the turn that found a disk full, before any other work. */
    private boolean retryBlockedTurn() {
        endTurn();
        return !blocked && fault.isEmpty();
    }

    private void startSync() {
        if (syncing || !log.hasPending() || !fault.isEmpty()) {
            return;
        }
        long sealed = syncNumber++;
        syncing = true;
        syncBeganNanos = watch.awakeNanos();
        List<Runnable> completions = new ArrayList<>(afterNextSync);
        afterNextSync.clear();
        for (RaftReplica group : groups.values()) {
            group.sealed(sealed).ifPresent(completions::add);
        }
        syncer.start(log.seal(), failure -> post(() -> synced(sealed, failure, completions)));
    }

    /** Runs a task once the pending writes of the log are durable. */
    void afterNextSync(Runnable task) {
        afterNextSync.add(task);
    }

    /** Syncs an idle log now and then, so that a failing disk is found before a write or a stop depends on it. */
    void probeDisk() {
        if (!syncing && !log.hasPending() && !log.full() && fault.isEmpty() && diskSpeed.needsProbe(nowNanos)) {
            long sealed = syncNumber++;
            syncing = true;
            syncBeganNanos = watch.awakeNanos();
            syncer.start(log.probe(), failure -> post(() -> synced(sealed, failure, List.of())));
        }
    }

    private void noteSync() {
        syncs.add(syncingForNanos(), nowNanos);
        recentSyncs.add(syncingForNanos(), nowNanos);
    }

    private void synced(long sealed, Optional<IOException> failure, List<Runnable> completions) {
        noteSync();
        syncListener.accept(syncingForNanos());
        diskSpeed.synced(syncingForNanos(), nowNanos);
        syncing = false;
        if (failure.isPresent()) {
            // After a failed sync the content of the disk is unknown, and a second sync may report success wrongly.
            // Stop, and let the recovery of the next start check the log.
            fail("cannot write the log: " + failure.get().getMessage(), failure.get());
            return;
        }
        outbox.durable(sealed);
        completions.forEach(this::runSafely);
    }

    /** Stops the engine if the log has failed outside of a sync. Only a restart opens the log again. */
    void checkLog() {
        log.failure().ifPresent(cause -> fail("cannot write the log: " + cause.getMessage(), cause));
    }

    /** Stops the engine: from now on no message is sent and no request is served. */
    void fail(String reason, Throwable cause) {
        if (fault.isEmpty()) {
            LOG.error("The engine stops: {}", reason, cause);
            fault = reason;
            groups.values().forEach(RaftReplica::halted);
        }
    }

    void local(Runnable task) {
        local.add(task);
    }

    void schedule(long delayNanos, Runnable task) {
        timers.add(nowNanos + delayNanos, task);
    }

    void proposeLater(RaftReplica group) {
        toPropose.add(group);
    }

    /** Includes a group in the end of this turn. Ignores a group that was removed, since its state may be closed. */
    void touch(RaftReplica group) {
        if (groups.get(group.id()) == group) {
            touched.add(group);
        }
    }

    /** Runs a callback at the end of the turn, when a leader's applied entries are visible. */
    void afterTurn(Runnable callback) {
        afterTurn.add(callback);
    }

    void add(RaftReplica group) {
        groups.put(group.id(), group);
    }

    void remove(RaftReplica group) {
        groups.remove(group.id(), group);
        toPropose.remove(group);
        touched.remove(group);
    }

    Optional<RaftReplica> group(int id) {
        return Optional.ofNullable(groups.get(id));
    }

    Collection<RaftReplica> groups() {
        return groups.values();
    }

    long now() {
        return nowNanos;
    }

    long clockNanos() {
        return clock.getAsLong();
    }

    /**
     * Clock for measuring the silence of peers. It omits time in which this process could not receive messages
     * ({@link TurnWatch}), and never runs faster than {@link #clockNanos}.
     */
    LongSupplier awakeClock() {
        return watch::awakeNanos;
    }

    FollowerTimeout followerTimeout() {
        return followerTimeout;
    }

    /** Duration of the running sync, without pauses of this process; 0 when no sync runs. */
    long syncingForNanos() {
        return syncing ? watch.awakeNanos() - syncBeganNanos : 0;
    }

    DiskSpeed diskSpeed() {
        return diskSpeed;
    }

    Random random() {
        return random;
    }

    SharedLog log() {
        return log;
    }

    Outbox outbox() {
        return outbox;
    }

    /** Number of the sync that will make the present writes to the log durable. */
    long syncNumber() {
        return syncNumber;
    }

    /** Whether the disk is known not to be an older copy; see {@link Unverified}. */
    boolean isDiskVerified() {
        return isDiskVerified;
    }

    /** Any thread. */
    void diskVerified(boolean isVerified) {
        isDiskVerified = isVerified;
    }
}
