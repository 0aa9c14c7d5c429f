package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;

import io.microraft.QueryPolicy;
import io.microraft.impl.state.RaftState;
import io.microraft.impl.statemachine.NoOp;

import dev.ashlar.raft.Command;
import dev.ashlar.raft.Scope;

/**
 * Queue of linearizable reads on a leader that its lease does not cover (read index).
 *
 * <ol>
 *   <li>MicroRaft confirms with a majority that this replica is still the leader, and passes on all entries committed at
 *       the time of the query.
 *   <li>One query at a time covers all reads that wait when it starts, because MicroRaft bounds the number of queries.
 *       Later reads wait for the next query: responses older than a read do not show who is the leader now (S2).
 *   <li>At the end of that turn the reads continue, except those whose scope waits for the apply thread. They fail if the
 *       replica has stopped meanwhile, because MicroRaft counts entries as applied even after the state has failed.
 *   <li>A query waits for the entries in flight. The lease is then renewed too, and confirms all reads if it is faster.
 * </ol>
 *
 * <p>Engine thread only; the callbacks run there as well.
 */
final class ReadBarriers {
    /** Maximum number of reads that wait for the apply thread. */
    private static final int CONFIRMED_MAX = 16_384;

    private final Engine engine;
    private final RaftReplica group;
    private final Queue<Confirmed> confirmed = new PriorityQueue<>(Comparator.comparingLong(Confirmed::index));
    private List<Read> waiting = new ArrayList<>();

    /** The reads of the running query that no renewed lease has confirmed. */
    private List<Read> queried = new ArrayList<>();

    private boolean querying;
    private boolean renewing;

    private record Read(int scope, Runnable ready, Consumer<Command.Failure> failed) {}

    /** A read that only waits for an index to become visible. */
    private record Confirmed(Read read, long index) {}

    ReadBarriers(Engine engine, RaftReplica group) {
        this.engine = engine;
        this.group = group;
    }

    void add(int scope, Runnable ready, Consumer<Command.Failure> failed) {
        waiting.add(new Read(scope, ready, failed));
        query();
    }

    private void query() {
        RaftState raft = group.node().state();
        if (!waiting.isEmpty() && raft.commitIndex() < raft.log().lastLogOrSnapshotIndex()) {
            renewing = true;
            group.renewals().request();
        }
        if (querying || waiting.isEmpty()) {
            return;
        }
        List<Read> reads = waiting;
        waiting = new ArrayList<>();
        engine.touch(group);
        if (!group.applies()) {
            fail(reads);
            return;
        }
        queried = reads;
        querying = true;
        group.node()
                .query(NoOp.INSTANCE, QueryPolicy.LINEARIZABLE, Optional.empty(), Optional.empty())
                .whenComplete((done, error) -> {
                    if (error == null) {
                        engine.touch(group);
                        engine.afterTurn(() -> confirmed(reads));
                    } else {
                        failAll(reads);
                    }
                });
    }

    private void confirmed(List<Read> reads) {
        querying = false;
        if (!group.applies()) {
            fail(reads);
        } else {
            drain(reads).forEach(this::awaitState);
        }
        if (!waiting.isEmpty()) {
            engine.post(this::query);
        }
    }

    private void awaitState(Read read) {
        Visibility visibility = group.applier().visibility();
        long index = visibility.neededBy(group.leadership().isCaughtUp() ? read.scope : Scope.ALL);
        if (index <= visibility.index()) {
            read.ready.run();
        } else if (confirmed.size() < CONFIRMED_MAX) {
            confirmed.add(new Confirmed(read, index));
        } else {
            read.failed.accept(Command.Failure.OVERLOADED);
        }
    }

    /** Continues the reads whose index has become visible. */
    void endTurn(long visibleIndex) {
        if (renewing && group.leaseCovers(Scope.NONE, engine.clockNanos())) {
            renewing = false;
            drain(queried).forEach(this::awaitState);
            drain(waiting).forEach(this::awaitState);
        }
        while (!confirmed.isEmpty() && confirmed.element().index <= visibleIndex) {
            confirmed.remove().read.ready.run();
        }
    }

    /** Fails the reads that wait for the apply thread, because this replica no longer leads. */
    void failConfirmed() {
        while (!confirmed.isEmpty()) {
            confirmed.remove().read.failed.accept(Command.Failure.NOT_LEADER);
        }
    }

    /** Also fails the reads that came later, which would fail for the same reason. */
    private void failAll(List<Read> reads) {
        querying = false;
        List<Read> later = waiting;
        waiting = new ArrayList<>();
        fail(reads);
        fail(later);
    }

    private static void fail(List<Read> reads) {
        drain(reads).forEach(read -> read.failed.accept(Command.Failure.NOT_LEADER));
    }

    private static List<Read> drain(List<Read> reads) {
        List<Read> taken = List.copyOf(reads);
        reads.clear();
        return taken;
    }
}
