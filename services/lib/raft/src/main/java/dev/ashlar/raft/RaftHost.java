package dev.ashlar.raft;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;

/** Host of all Raft groups of one process, which share one engine on one event loop, one log and one transport. */
public interface RaftHost extends AutoCloseable {
    /** The groups of which the log holds a replica, started or not. */
    Set<Integer> storedGroups();

    /**
     * Starts a replica. If the log holds {@code local}, the replica continues from the log, and {@code voters} and
     * {@code learners} are ignored. Otherwise a new replica starts with this initial membership.
     *
     * @throws IOException when the stored replica cannot be used; the message gives the reason and the remedy
     */
    ReplicatedGroup start(
            int groupId, Member local, List<Member> voters, List<Member> learners, StateMachine stateMachine)
            throws IOException;

    /**
     * Records a new group whose only voter has a durable state with the entries up to an index, so that {@link #start}
     * continues from there. Every later member gets a snapshot. Completes when the record is durable.
     */
    CompletableFuture<Void> seed(int groupId, Member local, long index) throws IOException;

    /**
     * Starts a stored replica whose state is too damaged to be opened. It only votes and stores entries, until it is
     * destroyed.
     */
    void startWitness(int groupId, String damage) throws IOException;

    /** The replica id that the log holds for a group, 0 for none. */
    long storedReplica(int groupId);

    /** Stops a replica and closes its state machine. Its log entries stay. */
    CompletableFuture<Void> stop(int groupId);

    /** Stops a replica permanently and removes its log entries. The caller deletes its state. */
    CompletableFuture<Void> destroy(int groupId);

    /**
     * Raises the incarnation that new connections show to peers; a lower value is ignored. Used when a process that
     * started without a coordinator has been given its own incarnation (S5). Any thread.
     */
    void raiseIncarnation(long incarnation);

    /** Position up to which the log of this process is durable. Only grows, also across restarts. Any thread. */
    long logPosition();

    /**
     * The {@link #logPosition} found when the log was opened. If it is lower than an earlier one, the disk is an old
     * copy.
     */
    long foundLogPosition();

    /**
     * Sets whether the disk is known not to be an older copy, which is the default. While it is unverified, a replica
     * that has not caught up with a leader helps to elect only the newest log of all voters (S5). Any thread.
     */
    void diskVerified(boolean isVerified);

    /** Whether the log refuses new entries because the disk is (nearly) full. Clears by itself. */
    boolean diskFull();

    /** Measures the free space, so that {@link #diskFull} shows a disk that has just filled up. May block. */
    void checkDiskSpace();

    /** Health of the engine. */
    Pulse pulse();

    /** Sets the receiver of the duration of each sync of the log, in nanoseconds. It runs on the engine thread. */
    void onSync(LongConsumer listener);

    /** Sets the receiver of the id of each group whose new leader has committed its first entry. It runs on the engine thread. */
    void onNewLeader(IntConsumer listener);

    /**
     * Why the engine has stopped (an I/O error of the log or of a state), or an empty string. The process should then
     * exit.
     */
    String fault();

    /** Stops every replica, flushes, and closes the log. */
    @Override
    void close() throws IOException;
}
