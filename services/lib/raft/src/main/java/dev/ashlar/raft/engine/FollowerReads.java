package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.microraft.RaftEndpoint;
import io.microraft.RaftRole;
import io.microraft.impl.state.RaftState;

import dev.ashlar.raft.Command;
import dev.ashlar.raft.Scope;
import dev.ashlar.raft.wire.ReadIndex;

/**
 * Queue of linearizable reads on a follower, and the leader's side of the read index protocol.
 *
 * <ol>
 *   <li>At the end of a turn, the follower requests the read index, which is the leader's commit index. One request
 *       ({@link ReadIndex.Question}) covers all reads that wait at that time. Later reads wait for the next request:
 *       the response may lack writes that were acknowledged before those reads began (S2).
 *   <li>The leader responds after a quorum has confirmed its leadership. Its commit index then covers every
 *       acknowledged write. The request itself is the follower's confirmation, so with three voters the leader responds
 *       at once.
 *   <li>The follower applies its log up to that index, and the reads continue as soon as that index is visible.
 *   <li>Reads fail when no leader is reachable, when the leader refuses or does not respond within
 *       {@link #ANSWER_NANOS}, or when the state does not reach the index within {@link #STATE_NANOS}. After a refusal
 *       or a timeout, all reads fail at once for {@link #PAUSE_NANOS}. The caller forwards failed reads to the leader.
 * </ol>
 *
 * <p>Engine thread only; the callbacks run there as well.
 */
final class FollowerReads {
    /**
     * Timeout for the leader's response, much longer than {@link #STATE_NANOS}. A busy leader would delay a forwarded
     * read just as much. Forwarded lists would also keep the leader busy, so that the followers would never serve lists
     * again.
     */
    private static final long ANSWER_NANOS = 500_000_000;

    private static final long STATE_NANOS = 20_000_000;
    private static final long PAUSE_NANOS = 1_000_000_000;

    private final Engine engine;
    private final RaftReplica group;
    private final GroupPort port;
    private final ReadBarriers barriers;
    private List<Read> waiting = new ArrayList<>();
    private Optional<Round> round = Optional.empty();
    private boolean watching;
    private long pausedUntilNanos;
    private long askedNanos = Long.MIN_VALUE;

    private record Read(Runnable ready, Consumer<Command.Failure> failed) {}

    /** One read index request and its reads. {@code index} is 0 until the leader has responded. */
    private record Round(List<Read> reads, long askedNanos, long index, long untilNanos) {}

    FollowerReads(Engine engine, RaftReplica group, GroupPort port, ReadBarriers barriers) {
        this.engine = engine;
        this.group = group;
        this.port = port;
        this.barriers = barriers;
        this.pausedUntilNanos = engine.now();
    }

    void add(Runnable ready, Consumer<Command.Failure> failed) {
        if (!group.applies() || engine.now() - pausedUntilNanos < 0) {
            failed.accept(Command.Failure.NOT_LEADER);
        } else {
            waiting.add(new Read(ready, failed));
            engine.touch(group);
        }
    }

    /** Whether reads wait for applied entries to become visible. */
    boolean awaitState() {
        return round.isPresent() && round.get().index > 0;
    }

    /**
     * Completes the reads whose index is visible, and sends the next read index request. Called at the end of a turn.
     *
     * @param visibleIndex the index that readers see
     */
    void endTurn(long visibleIndex) {
        if (awaitState() && visibleIndex >= round.get().index) {
            List<Read> reads = round.get().reads;
            round = Optional.empty();
            reads.forEach(read -> read.ready.run());
        }
        if (round.isEmpty() && !waiting.isEmpty()) {
            ask();
        }
    }

    private void ask() {
        RaftState raft = group.node().state();
        RaftEndpoint leader = raft.leader();
        if (raft.role() != RaftRole.FOLLOWER || leader == null || !port.isReachable(leader)) {
            failAll();
            return;
        }
        long now = engine.now();
        // The response echoes this time, which must identify one request even if the clock stands still.
        askedNanos = Math.max(now, askedNanos + 1);
        round = Optional.of(new Round(waiting, askedNanos, 0, now + ANSWER_NANOS));
        waiting = new ArrayList<>();
        port.send(leader, new ReadIndex.Question(group.id(), group.node().getLocalEndpoint(), raft.term(), askedNanos));
        watch();
    }

    /**
     * Checks periodically whether the request in flight has timed out. A timer for each request would wake an idle
     * process.
     */
    private void watch() {
        if (!watching) {
            watching = true;
            engine.schedule(STATE_NANOS, () -> {
                watching = false;
                if (round.isPresent() && engine.now() - round.get().untilNanos >= 0) {
                    pause();
                } else if (round.isPresent()) {
                    watch();
                }
            });
        }
    }

    private void pause() {
        pausedUntilNanos = engine.now() + PAUSE_NANOS;
        failAll();
    }

    /** Fails all reads, because this replica has stopped or cannot show that its state is new enough. */
    void failAll() {
        List<Read> reads = new ArrayList<>();
        round.ifPresent(asked -> reads.addAll(asked.reads));
        reads.addAll(waiting);
        round = Optional.empty();
        waiting = new ArrayList<>();
        reads.forEach(read -> read.failed.accept(Command.Failure.NOT_LEADER));
    }

    /** On the follower: receives the read index. */
    void answered(ReadIndex.Answer answer) {
        if (round.isEmpty() || round.get().askedNanos != answer.askedNanos()) {
            return;
        }
        if (answer.index() == 0) {
            pause();
            return;
        }
        Round asked = round.get();
        round = Optional.of(new Round(asked.reads, asked.askedNanos, answer.index(), engine.now() + STATE_NANOS));
        port.execute(new CommitUpTo(group.node(), answer.index(), answer.term()));
    }

    /** On the leader: sends the read index to a follower, or a refusal when no quorum confirms the leadership. */
    void asked(ReadIndex.Question question) {
        boolean isOfThisTerm = question.term() == group.node().state().term();
        barriers.add(
                Scope.NONE,
                isOfThisTerm ? Optional.of(question.sender()) : Optional.empty(),
                () -> answer(question, group.node().state().commitIndex()),
                failure -> answer(question, 0));
    }

    private void answer(ReadIndex.Question question, long index) {
        RaftState raft = group.node().state();
        port.send(
                question.sender(),
                new ReadIndex.Answer(
                        group.id(), group.node().getLocalEndpoint(), raft.term(), question.askedNanos(), index));
    }
}
