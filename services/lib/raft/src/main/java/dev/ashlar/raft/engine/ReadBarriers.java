package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.microraft.QueryPolicy;
import io.microraft.impl.statemachine.NoOp;

import dev.ashlar.raft.Command;

/**
 * Queue of linearizable reads on a leader that its lease does not cover (read index).
 *
 * <ol>
 *   <li>MicroRaft confirms with a majority that this replica is still the leader, and applies all entries committed at
 *       the time of the query.
 *   <li>One query at a time covers all reads that wait when it starts, because MicroRaft bounds the number of queries.
 *       Later reads wait for the next query: responses older than a read do not show who is the leader now (S2).
 *   <li>At the end of that turn the applied entries are visible, and the reads continue. They fail if the replica has
 *       stopped meanwhile, because MicroRaft counts entries as applied even after the state has failed.
 * </ol>
 *
 * <p>Engine thread only; the callbacks run there as well.
 */
final class ReadBarriers {
    private final Engine engine;
    private final RaftReplica group;
    private List<Read> waiting = new ArrayList<>();
    private boolean querying;

    private record Read(Runnable ready, Consumer<Command.Failure> failed) {}

    ReadBarriers(Engine engine, RaftReplica group) {
        this.engine = engine;
        this.group = group;
    }

    void add(Runnable ready, Consumer<Command.Failure> failed) {
        waiting.add(new Read(ready, failed));
        query();
    }

    private void query() {
        if (querying || waiting.isEmpty()) {
            return;
        }
        List<Read> reads = waiting;
        waiting = new ArrayList<>();
        engine.touch(group);
        if (group.isStopped()) {
            complete(reads, false);
            return;
        }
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
        complete(reads, !group.isStopped());
        if (!waiting.isEmpty()) {
            engine.post(this::query);
        }
    }

    /** Also fails the reads that came later, which would fail for the same reason. */
    private void failAll(List<Read> reads) {
        querying = false;
        List<Read> later = waiting;
        waiting = new ArrayList<>();
        complete(reads, false);
        complete(later, false);
    }

    private static void complete(List<Read> reads, boolean ready) {
        for (Read read : reads) {
            if (ready) {
                read.ready.run();
            } else {
                read.failed.accept(Command.Failure.NOT_LEADER);
            }
        }
    }
}
