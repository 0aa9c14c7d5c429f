package dev.ashlar.raft;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import dev.ashlar.common.cluster.MemberProgress;

/** One replica of a Raft group. All methods may be called from any thread and return at once. */
public interface ReplicatedGroup {
    /**
     * Submits a command for replication. Commands of one thread, tenant and priority are applied in the order of
     * submission. Commands that
     * arrive while entries are in flight are batched into the next entry (≤ {@code Limits.BATCH_COMMANDS_MAX} commands,
     * ≤ {@code Limits.BATCH_BYTES_MAX} bytes).
     */
    void submit(Command command);

    /** The newest status, never older than the last turn of the engine. */
    GroupStatus status();

    /** What this leader knew of each member at its last heartbeat. Empty on a follower, and before that heartbeat. */
    List<MemberProgress> progress();

    /** Number of terms whose leader this replica has learned since it started, the first one included. */
    long leaderChanges();

    /** Whether this follower has missed a heartbeat of its leader. */
    boolean isLeaderSilent();

    /**
     * The term in which this replica leads and has applied the entries of all earlier terms, otherwise 0. The replica
     * may have been replaced without knowing it: only a {@link #readBarrier}, or the commit of a command that is bound
     * to this {@linkplain Command#term term}, rules that out.
     */
    int servingTerm();

    /**
     * Prepares a linearizable read (read index). A leader confirms its leadership with a quorum; a follower asks the
     * leader what is committed. Then calls {@code ready} on the engine thread as soon as the local state contains every
     * write to the scope committed before this call, or {@code failed}: another replica must be asked.
     */
    void readBarrier(int scope, Runnable ready, Consumer<Command.Failure> failed);

    /** {@link #readBarrier(int, Runnable, Consumer)} for the whole state. */
    default void readBarrier(Runnable ready, Consumer<Command.Failure> failed) {
        readBarrier(Scope.ALL, ready, failed);
    }

    /**
     * Upper bound on the staleness of a {@link Scope} in milliseconds: the time since which a write may be missing that was
     * acknowledged, or that another replica has shown. On a leader it counts from the last request that a quorum
     * has responded to.
     * {@link Long#MAX_VALUE} before the replica has heard from a leader.
     */
    long stalenessMs(int scope);

    /** The staleness for acknowledged writes alone. A leader acknowledges only what it shows. */
    default long stalenessMs() {
        return stalenessMs(Scope.NONE);
    }

    /**
     * Transfers the leadership to a voter. Fails with {@link IllegalStateException} when this replica is not the
     * leader, and when the target does not respond within an election timeout or lags. Writes are accepted until the
     * target is ready.
     */
    CompletableFuture<Void> transferLeadership(Member target);

    /** Adds a learner. Completes when the change is committed, at once if the learner is a member already. */
    CompletableFuture<Void> addLearner(Member learner);

    /**
     * Promotes a learner, or adds a new member as a voter. Completes when the change is committed, at once for a voter.
     */
    CompletableFuture<Void> promote(Member member);

    /** Removes a member. Completes when the change is committed, at once if it is not a member. */
    CompletableFuture<Void> remove(Member member);

    /** The committed entries in the log. It has old ones only with {@link HostOptions#keepsReserve}. */
    CommittedLog committedLog();

    /** Creates a snapshot of the state that holds no entries in the log. Unlike the other methods, it blocks. */
    SnapshotFiles checkpoint() throws IOException;

    /**
     * Bytes received of the snapshot from which this replica is being rebuilt, 0 without a snapshot. Reads the file
     * sizes.
     */
    long snapshotBytes();

    /**
     * Whether the disk lacks space for the snapshot that this replica needs. The replica lags until there is enough.
     */
    boolean lacksDiskSpace();

    /**
     * Why this replica applies no entries, or an empty string. It serves no requests and must be rebuilt from the others.
     * Unless its role is {@code STOPPED}, it still votes and stores entries. The other groups of the process continue.
     */
    String fault();

    /**
     * Why this replica cannot send entries to followers that lack them, or an empty string. Set when durable entries
     * cannot be read back. The replica continues, but transfers its leadership if another one can lead.
     */
    String logDamage();
}
