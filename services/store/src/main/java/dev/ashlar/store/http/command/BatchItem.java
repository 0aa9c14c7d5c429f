package dev.ashlar.store.http.command;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import com.fasterxml.jackson.core.JsonGenerator;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.store.api.JsonText;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.http.JsonFields;
import dev.ashlar.store.kv.command.FencingToken;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.KvResult;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.row.ContentTypes;

/** Parses the items of a batch, and writes their results as JSON. Pure. */
final class BatchItem {
    static final Set<String> FIELDS =
            Set.of("op", "key", "value", "text", "content_type", "ttl", "revision", "absent", "idempotency_key");

    record Result(BatchPipe.Origin origin, Outcome outcome) {
        boolean isFailure() {
            return status(outcome) >= 400;
        }
    }

    private BatchItem() {}

    /**
     * Parses one item of a batch into a put or delete command.
     *
     * @param absent the precondition for a put with {@code "absent": true}: {@code ABSENT} or {@code RESTORED}. Both
     *     require that the key does not exist. {@code RESTORED} marks the put as part of a backup restore, so it is
     *     accepted while the restore blocks ordinary writes
     */
    static CommandCall parse(JsonFields item, Optional<FencingToken> fence, Precondition absent) {
        String key = item.text("key");
        KvCommand command =
                switch (item.text("op")) {
                    case "put" ->
                        new KvCommand.Put(
                                key,
                                item.bytes("value", "text"),
                                item.textOrNothing("content_type").orElse(ContentTypes.DEFAULT),
                                precondition(item, absent),
                                item.ttlMs());
                    case "delete" -> {
                        if (item.has("value") || item.has("text") || item.has("ttl") || item.has("content_type")) {
                            throw item.refusal("a delete has a key and perhaps a revision, nothing else");
                        }
                        yield new KvCommand.Delete(key, precondition(item, Precondition.ABSENT));
                    }
                    default -> throw item.refusal("'op' must be put or delete");
                };
        return new CommandCall(command, item.textOrNothing("idempotency_key"), fence);
    }

    private static Precondition precondition(JsonFields item, Precondition ifAbsent) {
        boolean absent = item.isTrue("absent");
        if (!item.has("revision")) {
            return absent ? ifAbsent : Precondition.NONE;
        }
        if (absent) {
            throw item.refusal("'revision' and 'absent' exclude each other");
        }
        return new Precondition.AtRevision(item.number("revision", 1));
    }

    static String key(KvCommand command) {
        return switch (command) {
            case KvCommand.Put put -> put.key();
            case KvCommand.Delete delete -> delete.key();
            default -> throw new IllegalStateException("no item of a batch: " + command);
        };
    }

    /** Returns the HTTP status for one put or delete of a batch: the status that it would get if sent alone. */
    static int status(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Failed(ApiException problem) -> problem.code().status();
            case Outcome.Applied(KvResult.Written written) -> written.created() ? 201 : 200;
            case Outcome.Applied(KvResult.Deleted deleted) -> 204;
            case Outcome.Applied(KvResult.NotFound notFound) -> 404;
            case Outcome.Applied(KvResult.PreconditionFailed failed) -> 412;
            case Outcome.Applied(KvResult.Rejected rejected) -> rejected.code().status();
            case Outcome.Applied(KvResult other) ->
                throw new IllegalStateException("an item got the unexpected result " + other);
        };
    }

    /** Formats the whole response body of a non-streamed batch: each write's result, and the number of failures. */
    static String document(List<Result> results) {
        return JsonText.object(json -> {
            json.writeArrayFieldStart("items");
            for (Result result : results) {
                write(json, result);
            }
            json.writeEndArray();
            json.writeNumberField(
                    "failed", results.stream().filter(Result::isFailure).count());
        });
    }

    /** Formats the results of a streamed batch as NDJSON, one line per write. */
    static String lines(List<Result> results) {
        StringBuilder out = new StringBuilder();
        JsonText.append(out, json -> {
            for (Result result : results) {
                write(json, result);
                json.writeRaw('\n');
            }
        });
        return out.toString();
    }

    private static void write(JsonGenerator json, Result result) throws IOException {
        BatchPipe.Origin origin = result.origin();
        json.writeStartObject();
        json.writeNumberField("status", status(result.outcome()));
        if (result.isFailure() && origin.line() > 0) {
            json.writeNumberField("line", origin.line());
        }
        if (!origin.key().isEmpty()) {
            json.writeStringField("key", origin.key());
        }
        switch (result.outcome()) {
            case Outcome.Applied(KvResult.Written written) -> json.writeNumberField("revision", written.revision());
            case Outcome.Applied(KvResult.Deleted deleted) -> json.writeNumberField("revision", deleted.revision());
            case Outcome.Applied(KvResult.NotFound notFound) ->
                JsonText.error(json, ErrorCode.NOT_FOUND, "there is no such key");
            case Outcome.Applied(KvResult.PreconditionFailed failed) -> {
                if (failed.exists()) {
                    json.writeNumberField("revision", failed.currentRevision());
                }
                JsonText.error(
                        json,
                        ErrorCode.REVISION_MISMATCH,
                        failed.exists()
                                ? "the key exists at revision " + failed.currentRevision()
                                : "there is no such key");
            }
            case Outcome.Applied(KvResult.Rejected(ErrorCode code, String detail)) ->
                JsonText.error(json, code, detail);
            case Outcome.Failed(ApiException problem) -> JsonText.error(json, problem.code(), problem.getMessage());
            case Outcome.Applied(KvResult other) ->
                throw new IllegalStateException("an item got the unexpected result " + other);
        }
        json.writeEndObject();
    }
}
