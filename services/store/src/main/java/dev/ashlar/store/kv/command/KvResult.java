package dev.ashlar.store.kv.command;

import java.util.List;

import dev.ashlar.common.error.ErrorCode;

/** Result of applying a command. It is the same on every replica. */
public sealed interface KvResult {
    /** The result of a replay for whose idempotency key the shard has no response. */
    Rejected NOT_STORED = new Rejected(
            ErrorCode.TIMEOUT,
            "no response is stored for this Idempotency-Key, so the outcome of earlier attempts is unknown. This"
                    + " request has changed nothing; read the key before writing again");

    /** The key was written at this revision; {@code created} when it did not exist before. */
    record Written(long revision, boolean created) implements KvResult {}

    /** The key was deleted by the mutation of this revision. */
    record Deleted(long revision) implements KvResult {}

    /** The key does not exist, and nothing was changed. */
    record NotFound() implements KvResult {}

    /**
     * The precondition did not hold, and nothing was changed. {@code currentRevision} is 0 when there is no such key.
     */
    record PreconditionFailed(long currentRevision, boolean exists) implements KvResult {}

    /** The command itself was refused, and nothing was changed. */
    record Rejected(ErrorCode code, String detail) implements KvResult {}

    /**
     * A transaction was applied.
     *
     * @param succeeded whether every compare held
     * @param revision revision of the shard after the transaction
     * @param results one for each step of the branch that was taken
     */
    record TxnDone(boolean succeeded, long revision, List<TxnResult> results) implements KvResult {}

    /** A batch was executed, with one result for each of its writes. */
    record BatchDone(List<KvResult> results) implements KvResult {}

    /**
     * Keys of a range were deleted.
     *
     * @param deleted number of deleted keys
     * @param boundary revision of the shard when the deletion began
     * @param lastKey key after which the next command continues; empty when the range is finished
     */
    record RangeDeleted(long deleted, long boundary, String lastKey) implements KvResult {}

    /**
     * The requesting owner holds the lock.
     *
     * @param token revision at which the lock was acquired
     * @param acquired false when the owner held the lock before and has renewed it
     */
    record LockHeld(long token, boolean acquired) implements KvResult {}

    /** The locks of the shard that are held, in the order of their names; {@code more} when there are further ones. */
    record HeldLocks(List<HeldLock> locks, boolean more) implements KvResult {
        public HeldLocks {
            locks = List.copyOf(locks);
        }
    }

    /**
     * A {@link KvCommand.Raise} or a {@link KvCommand.Closing} was applied. Later writes get higher revisions than this
     * one.
     */
    record Raised(long revision) implements KvResult {}

    /** Another owner holds the lock, for at most {@code leftMs} milliseconds of the shard's time. */
    record LockRefused(String owner, long token, long leftMs) implements KvResult {}
}
