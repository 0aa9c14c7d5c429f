package dev.ashlar.store.kv.command;

import java.util.List;

import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.kv.row.ContentTypes;
import dev.ashlar.store.kv.row.Keys;

/**
 * Command of the HTTP API for one shard, usually a mutation. A new kind of command needs a record here, a case in
 * {@link KvCommandCodec} and a case in {@code KvStateMachine}; the compiler reports the switches that lack a case.
 *
 * <p>The constructors check the limits and throw {@link ApiException}, so every command that exists can be replicated.
 */
public sealed interface KvCommand {
    /**
     * Writes a key.
     *
     * @param value any bytes, at most {@link Limits#VALUE_BYTES_MAX}; must not be changed afterwards
     * @param contentType at most {@link Limits#CONTENT_TYPE_BYTES_MAX} bytes
     * @param ttlMs time to live in milliseconds, from the shard's time when the command is applied; 0 for none. It is
     *     relative, so that a retry is the same command as the first attempt
     */
    // The value is an array, since copying up to 1 MiB per command into something immutable would cost more than it
    // protects.
    @SuppressWarnings("ArrayRecordComponent")
    record Put(String key, byte[] value, String contentType, Precondition precondition, long ttlMs)
            implements KvCommand {
        public Put {
            Keys.check(key);
            if (value.length > Limits.VALUE_BYTES_MAX) {
                throw new ApiException(
                        ErrorCode.VALUE_TOO_LARGE,
                        "the value has " + value.length + " bytes, at most " + Limits.VALUE_BYTES_MAX
                                + " are permitted");
            }
            ContentTypes.check(contentType);
            if (ttlMs != 0) {
                checkTtl(ttlMs);
            }
        }
    }

    /**
     * Moves the expiry of a key that has a TTL, without a revision or an event. Needs data format 5.
     *
     * @param ttlMs as in {@link Put}
     */
    record Renew(String key, Precondition precondition, long ttlMs) implements KvCommand {
        public Renew {
            Keys.check(key);
            checkTtl(ttlMs);
        }
    }

    private static void checkTtl(long ttlMs) {
        if (ttlMs < Limits.TTL_MS_MIN || ttlMs > Limits.TTL_MS_MAX) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "ttl must be between " + Limits.TTL_MS_MIN + " and " + Limits.TTL_MS_MAX + " milliseconds, not "
                            + ttlMs);
        }
    }

    /** Deletes a key. */
    record Delete(String key, Precondition precondition) implements KvCommand {
        public Delete {
            Keys.check(key);
        }
    }

    /**
     * Deletes an expired key. The leader proposes it. The command takes effect only if the key still has this revision
     * and has expired by the shard's time, so a delayed command does no harm.
     */
    record Expire(String key, long revision) implements KvCommand {
        public Expire {
            Keys.check(key);
            if (revision < 1) {
                throw new ApiException(ErrorCode.INVALID_ARGUMENT, "a revision is at least 1, not " + revision);
            }
        }
    }

    /**
     * Executes several steps atomically: {@code then} when every compare holds, otherwise {@code otherwise}. In the key
     * table, each mutation takes a revision of its own.
     */
    record Txn(List<TxnCompare> compares, List<TxnOp> then, List<TxnOp> otherwise) implements KvCommand {
        public Txn {
            compares = List.copyOf(compares);
            then = List.copyOf(then);
            otherwise = List.copyOf(otherwise);
            if (Math.max(compares.size(), Math.max(then.size(), otherwise.size())) > Limits.TXN_OPS_MAX) {
                throw new ApiException(
                        ErrorCode.INVALID_ARGUMENT,
                        "a transaction has at most " + Limits.TXN_OPS_MAX + " compares and as many steps per branch");
            }
            if (bytes(compares, then, otherwise) > Limits.TXN_BYTES_MAX) {
                throw new ApiException(
                        ErrorCode.VALUE_TOO_LARGE,
                        "the values of a transaction have at most " + Limits.TXN_BYTES_MAX + " bytes together");
            }
        }

        /** Whether no step of either branch changes anything. */
        public boolean readsOnly() {
            return then.stream().allMatch(step -> step instanceof TxnOp.Get)
                    && otherwise.stream().allMatch(step -> step instanceof TxnOp.Get);
        }

        private static long bytes(List<TxnCompare> compares, List<TxnOp> then, List<TxnOp> otherwise) {
            long bytes = 0;
            for (TxnCompare compare : compares) {
                bytes += compare instanceof TxnCompare.Value value ? value.expected().length : 0;
            }
            for (List<TxnOp> branch : List.of(then, otherwise)) {
                for (TxnOp op : branch) {
                    bytes += op instanceof TxnOp.Put put ? put.put().value().length : 0;
                }
            }
            return bytes;
        }
    }

    /**
     * Deletes keys that begin with {@code prefix}, in key order. One command examines at most
     * {@link Limits#RANGE_DELETE_KEYS_MAX} keys, and stops earlier once their rows exceed
     * {@link Limits#RANGE_DELETE_ROW_BYTES_MAX}.
     *
     * @param prefix empty for all keys of the shard
     * @param afterKey last key of the previous command: only later keys are deleted; empty for no bound
     * @param boundary highest revision of a key to delete; 0 for no bound. Keys that were written after a long deletion
     *     began stay
     */
    record DeleteRange(String prefix, String afterKey, long boundary) implements KvCommand {
        public DeleteRange {
            Keys.checkBound("prefix", prefix);
            Keys.checkBound("the key to go on after", afterKey);
            if (boundary < 0) {
                throw new ApiException(ErrorCode.INVALID_ARGUMENT, "a boundary is not negative: " + boundary);
            }
        }
    }

    /**
     * Deletes the keys that a leader has found for a range deletion, unless they were written since. Needs data format
     * {@value KeyTableStatus#FORMAT}.
     */
    record DeleteKeys(List<Key> keys) implements KvCommand {
        /** @param name any bytes, since etcd's API may have written the key */
        @SuppressWarnings("ArrayRecordComponent") // As in Put.
        public record Key(byte[] name, long revision) {}

        public DeleteKeys {
            keys = List.copyOf(keys);
        }
    }

    /**
     * Puts and deletions under one idempotency key, which have one stored response. Each is executed as a command of
     * its own, so a batch is not atomic. Needs data format 5.
     */
    record Batch(List<KvCommand> writes) implements KvCommand {
        public Batch {
            writes = List.copyOf(writes);
            if (writes.isEmpty() || !writes.stream().allMatch(one -> one instanceof Put || one instanceof Delete)) {
                throw new ApiException(ErrorCode.INVALID_ARGUMENT, "a batch consists of puts and deletions");
            }
            checkSize(writes);
        }

        /** Throws {@link ApiException} if the writes are too many or too large for one batch. */
        public static void checkSize(List<KvCommand> writes) {
            if (writes.size() > Limits.KEYED_BATCH_ITEMS_MAX) {
                throw new ApiException(
                        ErrorCode.INVALID_ARGUMENT,
                        "a batch with an Idempotency-Key has at most " + Limits.KEYED_BATCH_ITEMS_MAX
                                + " items. Nothing was changed; split it");
            }
            long valueBytes = writes.stream()
                    .mapToLong(write -> write instanceof Put put ? put.value().length : 0)
                    .sum();
            if (valueBytes > Limits.TXN_BYTES_MAX) {
                throw new ApiException(
                        ErrorCode.VALUE_TOO_LARGE,
                        "the values of a batch with an Idempotency-Key have at most " + Limits.TXN_BYTES_MAX
                                + " bytes together. Nothing was changed; split it");
            }
        }
    }

    /** Acquires a free lock, or renews a lock for the owner that holds it. */
    record Lock(String name, String owner, long ttlMs) implements KvCommand {
        public Lock {
            Keys.check(name);
            Keys.checkOwner(owner);
            if (ttlMs < Limits.TTL_MS_MIN || ttlMs > Limits.LOCK_TTL_MS_MAX) {
                throw new ApiException(
                        ErrorCode.INVALID_ARGUMENT,
                        "ttl of a lock must be between " + Limits.TTL_MS_MIN + " and " + Limits.LOCK_TTL_MS_MAX
                                + " milliseconds, not " + ttlMs);
            }
        }
    }

    /** Releases a lock. */
    record Unlock(String name, String owner) implements KvCommand {
        public Unlock {
            Keys.check(name);
            Keys.checkOwner(owner);
        }
    }

    /**
     * Query for the locks that are held. The leader serves it from its state, so it never enters the log.
     *
     * @param prefix prefix of the locks' names; empty for all
     * @param max maximum number of locks in the response
     */
    record FindLocks(String prefix, int max) implements KvCommand {
        public FindLocks {
            Keys.checkBound("prefix", prefix);
            if (max < 1 || max > Limits.LOCKS_LISTED_MAX) {
                throw new ApiException(
                        ErrorCode.INVALID_ARGUMENT,
                        "a list has 1 to " + Limits.LOCKS_LISTED_MAX + " locks, not " + max);
            }
        }
    }

    /**
     * Raises the revision of a restored shard to that of its backup, so that ETags and fencing tokens are not reused.
     * The command deletes the history, and is refused if the history is too large for one log entry to delete. Since
     * data format 3.
     */
    record Raise(long revision) implements KvCommand {
        public Raise {
            if (revision < 0 || revision > Limits.RAISED_REVISION_MAX) {
                throw new ApiException(
                        ErrorCode.INVALID_ARGUMENT,
                        "a revision to begin above is between 0 and " + Limits.RAISED_REVISION_MAX + ", not "
                                + revision);
            }
        }
    }

    /**
     * Closes the keys of a shard to clients for a restore, or opens them again. Needs data format
     * {@value KeyTableStatus#FORMAT}.
     */
    record Closing(boolean isClosed) implements KvCommand {}

    /** Frees an expired lock, like {@link Expire}. */
    record ExpireLock(String name, long token) implements KvCommand {
        public ExpireLock {
            Keys.check(name);
            if (token < 1) {
                throw new ApiException(ErrorCode.INVALID_ARGUMENT, "a fencing token is at least 1, not " + token);
            }
        }
    }
}
