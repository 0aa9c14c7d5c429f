package dev.ashlar.raft.engine;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;

import io.microraft.RaftEndpoint;

import dev.ashlar.raft.Command;

/**
 * Queue of linearizable reads on a leader (read index).
 *
 * <ol>
 *   <li>A read waits until a quorum has confirmed the leadership after its arrival ({@link Confirmations}).
 *   <li>It continues at the end of that turn, when the committed entries are visible, unless an entry that changes its
 *       scope waits for the apply thread.
 *   <li>It fails when the replica no longer leads, or applies no entries.
 * </ol>
 *
 * <p>Engine thread only; the callbacks run there as well.
 */
final class ReadBarriers {
    /** Maximum number of reads that wait for a quorum. */
    private static final int UNCONFIRMED_MAX = 65_536;

    /** Maximum number of reads that wait for the apply thread. */
    private static final int CONFIRMED_MAX = 16_384;

    private final Engine engine;
    private final RaftReplica group;
    private final Confirmations confirmations;

    /** The leader's own reads, in the order of their arrival. */
    private final Deque<Read> unconfirmed = new ArrayDeque<>();

    /**
     * Followers' requests for the read index. Such a request counts as its sender's confirmation and needs one voter
     * less, so it does not queue behind the leader's own reads.
     */
    private final Deque<Read> questions = new ArrayDeque<>();

    private final Queue<Confirmed> confirmed = new PriorityQueue<>(Comparator.comparingLong(Confirmed::index));

    /** The {@link Read#after} of the newest read. */
    private long newest;

    /** @param after the newest stamp at the arrival of the read */
    private record Read(
            int scope, long after, Optional<RaftEndpoint> asker, Runnable ready, Consumer<Command.Failure> failed) {}

    /** A read that only waits for an index to become visible. */
    private record Confirmed(Read read, long index) {}

    ReadBarriers(Engine engine, RaftReplica group, Confirmations confirmations) {
        this.engine = engine;
        this.group = group;
        this.confirmations = confirmations;
    }

    /** @param asker see {@link Confirmations#confirmedStamp} */
    void add(int scope, Optional<RaftEndpoint> asker, Runnable ready, Consumer<Command.Failure> failed) {
        if (!group.applies() || !group.leads()) {
            failed.accept(Command.Failure.NOT_LEADER);
        } else if (unconfirmed.size() + questions.size() >= UNCONFIRMED_MAX) {
            failed.accept(Command.Failure.OVERLOADED);
        } else {
            newest = confirmations.stamp();
            (asker.isPresent() ? questions : unconfirmed).add(new Read(scope, newest, asker, ready, failed));
            engine.touch(group);
        }
    }

    /** Continues the reads that are confirmed and visible, and requests a confirmation for the others. */
    void endTurn(long visibleIndex) {
        if (!group.applies() || !group.leads()) {
            failAll();
            return;
        }
        if (!unconfirmed.isEmpty()) {
            long stamp = confirmations.confirmedStamp(Optional.empty());
            while (!unconfirmed.isEmpty() && unconfirmed.element().after < stamp) {
                awaitState(unconfirmed.remove());
            }
        }
        for (int left = questions.size(); left > 0; left--) {
            Read question = questions.remove();
            if (question.after < confirmations.confirmedStamp(question.asker)) {
                awaitState(question);
            } else {
                questions.add(question);
            }
        }
        if (!unconfirmed.isEmpty() || !questions.isEmpty()) {
            confirmations.request(newest);
        }
        while (!confirmed.isEmpty() && confirmed.element().index <= visibleIndex) {
            confirmed.remove().read.ready.run();
        }
    }

    private void awaitState(Read read) {
        Visibility visibility = group.applier().visibility();
        long index = visibility.neededBy(read.scope);
        if (index <= visibility.index()) {
            read.ready.run();
        } else if (confirmed.size() < CONFIRMED_MAX) {
            confirmed.add(new Confirmed(read, index));
        } else {
            read.failed.accept(Command.Failure.OVERLOADED);
        }
    }

    /** Fails all reads, because this replica no longer leads. */
    void failAll() {
        while (!confirmed.isEmpty()) {
            confirmed.remove().read.failed.accept(Command.Failure.NOT_LEADER);
        }
        fail(unconfirmed);
        fail(questions);
    }

    private static void fail(Queue<Read> reads) {
        while (!reads.isEmpty()) {
            reads.remove().failed.accept(Command.Failure.NOT_LEADER);
        }
    }
}
