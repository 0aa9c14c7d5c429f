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
 * One deletion of a range: its parts in every shard, and their outcomes as one answer.
 *
 * <ol>
 *   <li>A shard gets one part after the other, each beginning where the one before ended.
 *   <li>With an idempotency key every part has one of its own, which follows from the client's and from where the part
 *       begins. So a repeated request hears the first answer of each part, and deletes what the first try did not get
 *       to. What was written since is spared in the shards that the first try got to (S4).
 *   <li>When a shard fails the others go on. Its problem is the answer only when nothing was changed anywhere, since
 *       that is what such problems say. Otherwise the outcome is unknown, {@code timeout}, and the request may be
 *       repeated; but not when a shard refuses it for good, since its idempotency key was used for another request.
 * </ol>
 *
 * <p>On one event loop.
 */
final class RangeParts {
    /** Has a command applied: {@link Commands#submit}. */
    @FunctionalInterface
    interface Submit {
        void to(int shard, CommandCall call, Consumer<Outcome> done);
    }

    /** Takes the answer; one call. */
    interface Answer {
        /** @param atomic whether each shard did it in one part */
        void deleted(long keys, boolean atomic);

        void failed(int shard, ApiException problem);
    }

    private static final int UNKNOWN = 1;
    private static final int REFUSED_FOR_GOOD = 2;

    private final Submit submit;
    private final Answer answer;
    private int running;
    private long deleted;
    private boolean atomic = true;
    private boolean unknown;
    private Optional<ApiException> problem = Optional.empty();
    private int problemShard;

    RangeParts(Submit submit, Answer answer) {
        this.submit = submit;
        this.answer = answer;
    }

    /** Begins in all shards at once; to be called once. */
    void delete(String prefix, int shards, Optional<String> idempotencyKey) {
        CommandCall first = new CommandCall(new KvCommand.DeleteRange(prefix, "", 0), idempotencyKey, Optional.empty());
        running = shards;
        for (int shard = 0; shard < shards; shard++) {
            run(shard, first);
        }
    }

    private void run(int shard, CommandCall part) {
        submit.to(shard, part, outcome -> took(shard, part, outcome));
    }

    private void took(int shard, CommandCall part, Outcome outcome) {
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

    /** A hash, since a key has a bound. The boundary is in it: a range that is deleted anew has parts of its own. */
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

    /** Of several problems the one that says what to do next. */
    private static int weight(ApiException failure) {
        return switch (failure.code()) {
            case INVALID_ARGUMENT -> REFUSED_FOR_GOOD;
            case TIMEOUT, INTERNAL -> UNKNOWN;
            default -> 0;
        };
    }

    private void over() {
        if (--running > 0) {
            return;
        }
        if (problem.isEmpty()) {
            answer.deleted(deleted, atomic);
        } else if (deleted == 0 && !unknown) {
            answer.failed(problemShard, problem.get());
        } else {
            answer.failed(problemShard, inPart(problem.get()));
        }
    }

    private ApiException inPart(ApiException cause) {
        boolean again = weight(cause) != REFUSED_FOR_GOOD;
        return new ApiException(
                again ? ErrorCode.TIMEOUT : cause.code(),
                "the range may be deleted in part: " + deleted + " of its keys are gone for certain. "
                        + (again ? "The same request again deletes the rest. " : "") + "Shard " + problemShard
                        // Of the shard that is true, of the range it is not.
                        + " said: " + cause.getMessage().replace(". Nothing was changed", ""),
                cause.retryAfterMs());
    }
}
