package dev.ashlar.store.http.command;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.forward.Failure;
import dev.ashlar.store.forward.Result;
import dev.ashlar.store.kv.command.KvResult;

/** The outcome of submitting a command, such as a put, to a shard's leader: the shard's result, or an error. */
public sealed interface Outcome {
    /** The shard executed the command. It may still have changed nothing, for example if a precondition failed. */
    record Applied(KvResult result) implements Outcome {}

    /** The command failed. After a {@code timeout} it may still have been applied; after any other error it was not. */
    record Failed(ApiException problem) implements Outcome {}

    static Outcome of(Result<KvResult> result) {
        return switch (result) {
            case Result.Served<KvResult> served -> new Applied(served.value());
            case Result.Failed<KvResult>(Failure failure) -> new Failed(failure.httpError());
        };
    }

    /**
     * Returns a command's result, even if that result is a failed precondition. Throws {@link ApiException} if
     * submitting the command failed or the shard rejected it.
     */
    static KvResult result(Outcome outcome) {
        return switch (outcome) {
            case Applied(KvResult.Rejected(ErrorCode code, String detail)) -> throw new ApiException(code, detail);
            case Applied(KvResult result) -> result;
            case Failed(ApiException problem) -> throw problem;
        };
    }
}
