package dev.ashlar.store.http.command;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.forward.Failure;
import dev.ashlar.store.forward.Result;
import dev.ashlar.store.kv.command.KvResult;

/** What became of a command. */
public sealed interface Outcome {
    /** It was applied; what it did may be nothing, which is a result too. */
    record Applied(KvResult result) implements Outcome {}

    /** It was not applied, or (with {@code timeout}) nobody knows whether it was. */
    record Failed(ApiException problem) implements Outcome {}

    static Outcome of(Result<KvResult> result) {
        return switch (result) {
            case Result.Served<KvResult> served -> new Applied(served.value());
            case Result.Failed<KvResult>(Failure failure) -> new Failed(failure.httpError());
        };
    }

    /** The result of a command that was applied. Throws the problem otherwise. */
    static KvResult result(Outcome outcome) {
        return switch (outcome) {
            case Applied(KvResult.Rejected(ErrorCode code, String detail)) -> throw new ApiException(code, detail);
            case Applied(KvResult result) -> result;
            case Failed(ApiException problem) -> throw problem;
        };
    }
}
