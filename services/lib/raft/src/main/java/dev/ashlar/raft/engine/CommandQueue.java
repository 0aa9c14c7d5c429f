package dev.ashlar.raft.engine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import dev.ashlar.common.Limits;
import dev.ashlar.raft.Command;
import dev.ashlar.raft.CommandCosts;
import dev.ashlar.raft.engine.TenantQueue.Queued;
import dev.ashlar.raft.engine.TenantQueue.State;

/**
 * Fair queue of a group's commands that wait for the next log entry (ADR 017). Commands that arrive while entries are
 * in flight share the next entry, so batches grow with the load and no command waits for a timer.
 *
 * <ol>
 *   <li>Keep-alive commands (those for clients' leases and locks) go first, round-robin by tenant. They take up to half
 *       of the commands of an entry, and any room that is left at the end. A tenant is a keyspace.
 *   <li>Then the tenant that has used the least apply time goes next (start-time fair queuing).
 *   <li>A command whose work depends on stored data is measured first, and its tenant waits meanwhile.
 *   <li>A heavy command is alone in flight. Between two heavy commands, the queue proposes the waiting keep-alives and
 *       one entry of light commands.
 *   <li>A full queue refuses a command of the tenant that has queued the most.
 * </ol>
 *
 * <p>Any thread may call {@link #offer}; the rest belongs to the engine thread. No callback runs under the lock.
 */
final class CommandQueue {
    /**
     * Limit for the proposed entries that are not visible yet. With a limit of 1, the disk would be idle while
     * responses travel.
     */
    static final int IN_FLIGHT_MAX = 2;

    /** Number of tenants at which the idle ones are forgotten. */
    private static final int TENANTS_MAX = 2 * Limits.SHARD_QUEUE_COMMANDS_MAX;

    /** Time without a command after which a tenant is forgotten. */
    private static final long UNUSED_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Longest wait in the queue. The client of an older command has already received a timeout. */
    private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(Limits.WRITE_TIMEOUT_MS);

    private final CommandCosts costs;
    private final Executor engine;
    private final Map<Integer, TenantQueue> tenants = new HashMap<>();
    private final Queue<TenantQueue> ready = new PriorityQueue<>(Comparator.comparingLong(tenant -> tenant.startNanos));
    private final Queue<TenantQueue> withKeepAlives = new ArrayDeque<>();

    /** Callbacks that run when the engine thread has released the lock. */
    private final Queue<Runnable> reports = new ArrayDeque<>();

    private int count;
    private long bytes;
    private long virtualNanos;
    private long takenNanos;
    private long nextSweepNanos = Long.MIN_VALUE;
    private int inFlight;
    private boolean isHeavyInFlight;
    private boolean wasHeavy;

    /** Number of keep-alives that waited behind the last heavy command. They go before the next heavy command. */
    private int owedKeepAlives;

    /**
     * Number of running measurements of commands that waited behind the last heavy command. The next heavy command
     * waits for these measurements, and for one entry with the measured commands.
     */
    private int owedMeasurements;

    private boolean isEntryOwed;

    /** Changes when all commands are failed, which voids the measurements in progress. */
    private int epoch;

    /** @param engine runs a task on the engine thread later, and then calls {@link #take} again */
    CommandQueue(CommandCosts costs, Executor engine) {
        this.costs = costs;
        this.engine = engine;
    }

    /** Adds a command. If the queue is full, that command or others fail as {@code OVERLOADED}. */
    void offer(Command command, long nowNanos) {
        for (Command refused : add(new Queued(command, nowNanos))) {
            refused.failed(Command.Failure.OVERLOADED);
        }
    }

    private synchronized List<Command> add(Queued queued) {
        if (tenants.size() >= TENANTS_MAX) {
            tenants.values().removeIf(TenantQueue::isIdle);
        }
        TenantQueue tenant = tenants.computeIfAbsent(queued.command.tenant(), first -> new TenantQueue());
        tenant.add(queued);
        account(tenant, queued, 1);
        if (queued.command.priority() == Command.Priority.KEEP_ALIVE) {
            if (tenant.keepAlives.size() == 1) {
                withKeepAlives.add(tenant);
            }
        } else if (tenant.state == State.IDLE) {
            schedule(tenant);
        }
        return isOverfull() ? shed(tenant) : List.of();
    }

    /**
     * Forgets tenants without recent commands, such as deleted ones. Recent tenants stay, because a forgotten tenant is
     * no longer charged for the apply time that it has used.
     */
    synchronized void forgetUnusedTenants(long nowNanos) {
        if (nowNanos >= nextSweepNanos) {
            nextSweepNanos = nowNanos + UNUSED_NANOS;
            tenants.values().removeIf(tenant -> tenant.isIdle() && nowNanos - tenant.usedNanos >= UNUSED_NANOS);
        }
    }

    synchronized int tenantCount() {
        return tenants.size();
    }

    private void account(TenantQueue tenant, Queued queued, int sign) {
        count += sign;
        tenant.count += sign;
        bytes += (long) sign * queued.bytes;
        tenant.bytes += (long) sign * queued.bytes;
    }

    private boolean isOverfull() {
        return count > Limits.SHARD_QUEUE_COMMANDS_MAX || bytes > Limits.SHARD_QUEUE_BYTES_MAX;
    }

    /** Removes commands until the queue is within its limits. Removing the submitter's new command always suffices. */
    private List<Command> shed(TenantQueue submitter) {
        List<Command> refused = new ArrayList<>();
        while (isOverfull()) {
            boolean isByCount = count > Limits.SHARD_QUEUE_COMMANDS_MAX;
            TenantQueue largest = submitter;
            if (isByCount ? submitter.count <= count / 2 : submitter.bytes <= bytes / 2) {
                for (TenantQueue other : tenants.values()) {
                    if (other.canEvict() && (isByCount ? other.count > largest.count : other.bytes > largest.bytes)) {
                        largest = other;
                    }
                }
            }
            Queued evicted = largest.evict();
            account(largest, evicted, -1);
            if (evicted.command.priority() == Command.Priority.KEEP_ALIVE && largest.keepAlives.isEmpty()) {
                withKeepAlives.remove(largest);
            }
            refused.add(evicted.command);
        }
        return refused;
    }

    /**
     * Lets a tenant that is not in {@link #ready} compete again. The tenant earns no credit for the time in which it
     * was idle.
     */
    private void schedule(TenantQueue tenant) {
        tenant.state = tenant.next().isEmpty() ? State.IDLE : State.READY;
        if (tenant.state == State.READY) {
            tenant.startNanos = Math.max(tenant.startNanos + tenant.unchargedNanos, virtualNanos);
            tenant.unchargedNanos = 0;
            ready.add(tenant);
        }
    }

    /** Whether another entry may be in flight. */
    boolean mayPropose() {
        return inFlight < IN_FLIGHT_MAX && !isHeavyInFlight;
    }

    /**
     * Removes and returns the commands of the next entry, which counts as in flight until {@link #completed}. An empty
     * draft does not count, and must not be proposed.
     *
     * @param isCaughtUp whether the entries of earlier leaders are visible. No command is measured until they are
     */
    EntryDraft take(long nowNanos, boolean isCaughtUp) {
        EntryDraft entry = new EntryDraft();
        synchronized (this) {
            // Virtual time also advances with real time. Otherwise a trickle of cheap commands would hold back a heavy
            // command for minutes.
            virtualNanos += Math.clamp(nowNanos - takenNanos, 0, WAIT_NANOS_MAX) / (ready.size() + 1);
            takenNanos = nowNanos;
            boolean isLightsTurn = wasHeavy || isEntryOwed || owedKeepAlives + owedMeasurements > 0;
            TenantQueue first = first(nowNanos, isCaughtUp);
            if (isLightsTurn || !isHeavy(first)) {
                takeKeepAlives(entry, Limits.BATCH_COMMANDS_MAX / 2);
                takeLight(entry, nowNanos, isCaughtUp, isLightsTurn);
                takeKeepAlives(entry, Limits.BATCH_COMMANDS_MAX);
                wasHeavy = false;
                isEntryOwed = false;
            }
            if (entry.isEmpty() && inFlight + owedMeasurements == 0 && isHeavy(first(nowNanos, isCaughtUp))) {
                takeFirst(entry, true);
                isHeavyInFlight = true;
            }
            inFlight += entry.isEmpty() ? 0 : 1;
        }
        report();
        return entry;
    }

    private static boolean isHeavy(TenantQueue tenant) {
        return tenant != null && tenant.isHeavy(tenant.next().element());
    }

    private void takeKeepAlives(EntryDraft entry, int commandsMax) {
        while (!withKeepAlives.isEmpty()
                && entry.chosen().size() < commandsMax
                && entry.hasRoomFor(withKeepAlives.element().keepAlives.element())) {
            TenantQueue tenant = withKeepAlives.remove();
            Queued next = tenant.keepAlives.remove();

            entry.add(next);
            account(tenant, next, -1);
            owedKeepAlives--;
            if (!tenant.keepAlives.isEmpty()) {
                withKeepAlives.add(tenant);
            }
        }
        owedKeepAlives = withKeepAlives.isEmpty() ? 0 : Math.max(0, owedKeepAlives);
    }

    /** @param passesHeavy whether light commands overtake the heavy ones of tenants that have used less time */
    private void takeLight(EntryDraft entry, long nowNanos, boolean isCaughtUp, boolean passesHeavy) {
        List<TenantQueue> passed = new ArrayList<>();
        for (TenantQueue tenant = first(nowNanos, isCaughtUp); tenant != null; tenant = first(nowNanos, isCaughtUp)) {
            if (!isHeavy(tenant) && entry.hasRoomFor(tenant.next().element())) {
                takeFirst(entry, passed.isEmpty());
            } else if (isHeavy(tenant) && passesHeavy) {
                passed.add(ready.remove());
            } else {
                break;
            }
        }
        ready.addAll(passed);
    }

    private void takeFirst(EntryDraft entry, boolean isInTurn) {
        TenantQueue tenant = ready.remove();
        Queued next = tenant.next().remove();
        if (isInTurn) {
            virtualNanos = Math.max(virtualNanos, tenant.startNanos);
        }
        entry.add(next);
        account(tenant, next, -1);
        tenant.proposed(next);
        schedule(tenant);
    }

    /**
     * Returns the next tenant whose first command has a known cost, or null. On the way, fails the commands that have
     * waited too long, and starts measurements.
     */
    private TenantQueue first(long nowNanos, boolean isCaughtUp) {
        for (TenantQueue tenant = ready.peek(); tenant != null; tenant = ready.peek()) {
            Queued next = tenant.next().peek();
            if (next == null || tenant.unchargedNanos > 0) {
                schedule(ready.remove());
            } else if (nowNanos - next.sinceNanos > WAIT_NANOS_MAX) {
                account(tenant, tenant.next().remove(), -1);
                reports.add(() -> next.command.failed(Command.Failure.OVERLOADED));
            } else if (next.isMeasured || !costs.needsMeasuring(next.command)) {
                return tenant;
            } else if (isCaughtUp) {
                measure(ready.remove());
            } else {
                break;
            }
        }
        return null;
    }

    private void measure(TenantQueue tenant) {
        List<Queued> group = tenant.fix();
        int began = epoch;
        boolean isOwed = wasHeavy;
        owedMeasurements += isOwed ? 1 : 0;
        tenant.state = State.MEASURING;
        var unused = costs.measure(group.stream().map(queued -> queued.command).toList(), tenant.inFlight == 0)
                // A measurement fails when the state is being closed or replaced, or is damaged.
                .exceptionally(unreadable -> List.of(
                        new CommandCosts.Refused(() -> group.getFirst().command.failed(Command.Failure.NOT_LEADER))))
                .thenAccept(measured -> engine.execute(() -> {
                    owedMeasurements -= isOwed ? 1 : 0;
                    isEntryOwed |= isOwed;
                    if (epoch == began) {
                        measured(tenant, group, measured);
                        report();
                    }
                }));
    }

    private synchronized void measured(TenantQueue tenant, List<Queued> group, List<CommandCosts.Cost> measured) {
        for (int i = 0; i < measured.size(); i++) {
            Queued queued = group.get(i);
            queued.isMeasured = true;
            switch (measured.get(i)) {
                case CommandCosts.Work work -> queued.work = work;
                case CommandCosts.Refused(Runnable report) -> {
                    tenant.next().remove(queued);
                    account(tenant, queued, -1);
                    reports.add(report);
                }
            }
        }
        if (measured.isEmpty() && tenant.inFlight > 0) {
            tenant.state = State.SETTLING;
        } else {
            schedule(tenant);
        }
    }

    /** Must be called when an entry is visible, or has failed. */
    synchronized void completed(EntryDraft entry) {
        inFlight--;
        if (isHeavyInFlight) {
            isHeavyInFlight = false;
            wasHeavy = true;
            owedKeepAlives = withKeepAlives.stream()
                    .mapToInt(tenant -> tenant.keepAlives.size())
                    .sum();
        }
        for (Queued done : entry.chosen()) {
            if (done.command.priority() != Command.Priority.KEEP_ALIVE) {
                TenantQueue tenant = tenants.get(done.command.tenant());
                tenant.completed(done);
                if (tenant.state == State.SETTLING && tenant.inFlight == 0) {
                    schedule(tenant);
                }
            }
        }
    }

    /** Fails all queued commands. None of them was appended to the log. */
    void failAll(Command.Failure failure) {
        List<Queued> failed = new ArrayList<>();
        synchronized (this) {
            if (count > 0) {
                tenants.values().forEach(tenant -> tenant.drainTo(failed));
                ready.clear();
                withKeepAlives.clear();
                count = 0;
                bytes = 0;
                epoch++;
            }
        }
        failed.forEach(queued -> queued.command.failed(failure));
    }

    private void report() {
        while (!reports.isEmpty()) {
            reports.remove().run();
        }
    }
}
