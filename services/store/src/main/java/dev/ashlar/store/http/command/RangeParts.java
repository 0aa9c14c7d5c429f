package dev.ashlar.store.http.command;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;

/**
 * Deletes a key range in parts, one Raft command each, and combines the outcomes of all shards into one response.
 *
 * <ol>
 *   <li>A shard gets its parts in sequence, and each part begins where the previous one ended.
 *   <li>If the request has an idempotency key, each part gets a distinct idempotency key derived from it. So a repeated
 *       request gets the original result of each finished part, and deletes the rest. The first part's result records
 *       the shard's revision, and later parts delete no key above that revision. So a repeated request spares data
 *       written since the first attempt reached the shard (promise S4 in docs/architecture.md).
 *   <li>If a shard fails, the others continue. The shard's error is the response only if no shard changed anything,
 *       because clients take such an error to mean that nothing was deleted. Otherwise the error is {@code timeout},
 *       and the request may be repeated. The exception is an idempotency key that another request already used: it
 *       always gives {@code invalid_argument}, since no retry can fix that.
 * </ol>
 *
 * <p>Confined to one event loop.
 */
final class RangeParts {
    /** Submits a command to one shard. See {@link Commands#submit}. */
    @FunctionalInterface
    interface Submit {
        void to(int shard, CommandCall call, Consumer<Outcome> done);
    }

    /** Receives the outcome of a range deletion once all shards have finished. Exactly one method is called. */
    interface Listener {
        /**
         * Reports that the whole key range was deleted.
         *
         * @param atomic whether each shard deleted its keys in a single Raft command
         */
        void deleted(long keys, boolean atomic);

        void failed(int shard, ApiException problem);
    }

    private static final int UNKNOWN = 1;
    private static final int NOT_RETRYABLE = 2;

    private final Submit submit;
    private final Listener listener;
    private int running;
    private long deleted;
    private boolean atomic = true;
    private boolean unknown;
    private Optional<ApiException> problem = Optional.empty();
    private int problemShard;

    RangeParts(Submit submit, Listener listener) {
        this.submit = submit;
        this.listener = listener;
    }

    /** Starts deleting the keys with the prefix, in all shards concurrently. Must be called only once. */
    void delete(String prefix, int shards, Optional<String> idempotencyKey) {
        CommandCall first = new CommandCall(new KvCommand.DeleteRange(prefix, "", 0), idempotencyKey, Optional.empty());
        running = shards;
        for (int shard = 0; shard < shards; shard++) {
            run(shard, first);
        }
    }

    private void run(int shard, CommandCall part) {
        submit.to(shard, part, outcome -> onOutcome(shard, part, outcome));
    }

    private void onOutcome(int shard, CommandCall part, Outcome outcome) {
        switch (outcome) {
            case Outcome.Applied(KvResult.RangeDeleted(long count, long boundary, String lastKey)) -> {
                deleted += count;
                if (lastKey.isEmpty()) {
                    over();
                } else {
                    atomic = false;
                    run(shard, next(part, boundary, lastKey));
                }
            }
            case Outcome.Applied(KvResult.Rejected(ErrorCode code, String detail)) ->
                failed(shard, new ApiException(code, detail));
            case Outcome.Applied(KvResult other) ->
                failed(shard, new ApiException(ErrorCode.INTERNAL, "a range got the unexpected result " + other));
            case Outcome.Failed(ApiException failure) -> failed(shard, failure);
        }
    }

    private static CommandCall next(CommandCall part, long boundary, String lastKey) {
        String prefix = ((KvCommand.DeleteRange) part.command()).prefix();
        return new CommandCall(
                new KvCommand.DeleteRange(prefix, lastKey, boundary),
                part.idempotencyKey().map(key -> keyOfNext(key, boundary, lastKey)),
                Optional.empty());
    }

    /**
     * Derives the idempotency key for the next command of a range deletion, as a fixed-length hash of the arguments.
     *
     * @param key the previous command's idempotency key; the first command uses the client's
     * @param boundary the revision above which keys are not deleted. It distinguishes a later deletion of the same
     *     range for which the client reuses its idempotency key
     * @param lastKey the data key at which the previous command stopped
     */
    private static String keyOfNext(String key, long boundary, String lastKey) {
        String text = key + '\n' + boundary + '\n' + lastKey;
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
    }

    private void failed(int shard, ApiException failure) {
        if (problem.isEmpty() || weight(failure) > weight(problem.get())) {
            problem = Optional.of(failure);
            problemShard = shard;
        }
        unknown |= weight(failure) == UNKNOWN;
        over();
    }

    /**
     * Ranks an error by severity: not retryable, then unknown outcome, then all others. If several shards fail, the
     * client gets the most severe error, since that one decides whether it may retry.
     */
    private static int weight(ApiException failure) {
        return switch (failure.code()) {
            case INVALID_ARGUMENT -> NOT_RETRYABLE;
            case TIMEOUT, INTERNAL -> UNKNOWN;
            default -> 0;
        };
    }

    private void over() {
        if (--running > 0) {
            return;
        }
        if (problem.isEmpty()) {
            listener.deleted(deleted, atomic);
        } else if (deleted == 0 && !unknown) {
            listener.failed(problemShard, problem.get());
        } else {
            listener.failed(problemShard, inPart(problem.get()));
        }
    }

    private ApiException inPart(ApiException cause) {
        boolean again = weight(cause) != NOT_RETRYABLE;
        boolean goesOn = again && !cause.getMessage().equals(KvResult.NOT_STORED.detail());
        return new ApiException(
                again ? ErrorCode.TIMEOUT : cause.code(),
                "the range may be deleted in part: " + deleted + " of its keys are gone for certain. "
                        + (goesOn ? "The same request again deletes the rest. " : "") + "Shard " + problemShard
                        // Remove "Nothing was changed" from the failed shard's error message, since part of the range
                        // may already be deleted.
                        + " said: " + cause.getMessage().replace(". Nothing was changed", ""),
                cause.retryAfterMs());
    }
}
