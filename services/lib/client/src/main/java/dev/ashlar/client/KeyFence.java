package dev.ashlar.client;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.error.PreconditionFailedException;
import dev.ashlar.client.error.UnknownOutcomeException;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.Paths;
import dev.ashlar.client.http.Utf8;
import dev.ashlar.common.error.ErrorCode;

/**
 * One fenced write in a keyspace, which has no {@code Ashlar-Fencing}. The write becomes a transaction that also
 * compares the {@linkplain KeyLocks lock's key}, and has the results and exceptions that the header gives in
 * {@code /v1/kv}. Not thread-safe.
 */
final class KeyFence {
    private static final int ROUNDS_MAX = 20;

    private final Sender sender;
    private final WriteOptions options;
    private final Fence fence;
    private final String lockKey;
    private final String idempotencyKey;
    private int sent;

    KeyFence(Sender sender, WriteOptions options) {
        this.sender = sender;
        this.options = options;
        this.fence = options.fence().orElseThrow();
        this.lockKey = KeyLocks.keyOf(fence.lock());
        this.idempotencyKey =
                options.idempotencyKey().orElseGet(() -> UUID.randomUUID().toString());
    }

    Written put(String key, byte[] value) {
        if (options.lease().isPresent() || options.ttl().isPresent()) {
            throw AshlarException.notSent(
                    ErrorCode.INVALID_ARGUMENT, "a fenced put in a keyspace takes neither a lease nor a ttl");
        }
        TxnResult.Put put = (TxnResult.Put) write(key, options.condition(key).put(key, value, options.contentType()));
        return new Written(key, put.revision(), put.created(), 0);
    }

    OptionalLong delete(String key) {
        return ((TxnResult.Deleted) write(key, options.condition(key).delete(key))).revision();
    }

    /**
     * Runs a single write. If its condition fails, a separate request reads the key's revision, since its value may be
     * too large for a transaction's response.
     */
    private TxnResult.Step write(String key, Txn write) {
        TxnResult result = txn(write);
        if (result.succeeded()) {
            return result.steps().get(0);
        }
        ErrorCode code = options.isCreateOnly() ? ErrorCode.EXISTS : ErrorCode.REVISION_MISMATCH;
        throw new PreconditionFailedException(
                code.code(),
                code.status(),
                (options.isCreateOnly() ? "the key exists" : "the key does not have this revision")
                        + ", nothing was changed.",
                sender.read(Call.get(Paths.key(key)), key).revision());
    }

    /**
     * Runs a transaction under the fence. The {@code else} branch also runs when the lock is lost, so it must not
     * write. If the caller's {@code else} branch writes, it is replaced by reads of the compared keys, and a second
     * transaction runs that branch on the condition that these keys are unchanged.
     */
    TxnResult txn(Txn txn) {
        for (int round = 0; round < ROUNDS_MAX; round++) {
            Txn attempt = held().comparisonsOf(txn).thenOf(txn).otherwise().get(lockKey);
            if (txn.writesOtherwise()) {
                txn.comparedKeys().forEach(attempt::get);
            } else if (!txn.comparedKeys().isEmpty()) {
                attempt.otherwiseOf(txn);
            }
            TxnResult result = send(attempt);
            if (result.succeeded()) {
                return result;
            }
            requireHeld(result.entry(lockKey));
            if (!txn.writesOtherwise()) {
                List<TxnResult.Step> steps = new ArrayList<>(result.steps());
                steps.remove(0);
                return new TxnResult(false, List.copyOf(steps), result.revision());
            }
            Txn second = held();
            for (String key : txn.comparedKeys()) {
                result.entry(key)
                        .ifPresentOrElse(read -> second.ifRevision(key, read.revision()), () -> second.ifAbsent(key));
            }
            TxnResult otherwise = send(second.otherwiseOf(txn));
            if (otherwise.succeeded()) {
                return new TxnResult(false, otherwise.steps(), otherwise.revision());
            }
        }
        throw new AshlarException(
                ErrorCode.CONFLICT.code(),
                ErrorCode.CONFLICT.status(),
                "other clients keep changing the keys that the transaction compares. Nothing was changed; try again.");
    }

    private Txn held() {
        Txn txn = new Txn().ifRevision(lockKey, fence.token());
        options.lockValue().ifPresent(value -> txn.ifValue(lockKey, value));
        return txn;
    }

    private void requireHeld(Optional<Entry> lock) {
        if (lock.isEmpty()
                || lock.get().revision() != fence.token()
                || !Arrays.equals(
                        lock.get().value(),
                        options.lockValue().orElse(lock.get().value()))) {
            throw new AshlarException(
                    ErrorCode.FENCED.code(),
                    ErrorCode.FENCED.status(),
                    "the lock that token " + fence.token() + " belongs to is held by "
                            + (lock.isEmpty() ? "nobody" : "a later holder") + " now, nothing was changed.");
        }
    }

    /**
     * Later transactions derive their idempotency keys from the first, so a repeated call gets the same responses in
     * turn.
     */
    private TxnResult send(Txn txn) {
        String key = sent == 0
                ? idempotencyKey
                : UUID.nameUUIDFromBytes(Utf8.bytes(idempotencyKey + "/" + sent))
                        .toString();
        sent++;
        try {
            return Txn.result(
                    AshlarClient.succeeded(sender.send(txn.call(Map.of(WriteOptions.IDEMPOTENCY_KEY, key)), lockKey)));
        } catch (UnknownOutcomeException unknown) {
            throw new UnknownOutcomeException(unknown.detail(), Optional.of(idempotencyKey));
        }
    }
}
