package dev.ashlar.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Utf8;
import dev.ashlar.common.error.ErrorCode;

/**
 * A builder for a transaction. If every comparison holds, the steps run; if not, the steps after {@link #otherwise}
 * run. The steps are applied all or not at all. A transaction has at most 128 comparisons, and 128 steps in each
 * branch.
 *
 * <pre>{@code
 * new Txn().ifAbsent("{acc}a").put("{acc}a", "100").put("{acc}b", "100").otherwise().get("{acc}a")
 * }</pre>
 *
 * <p>In {@code /v1/kv} of a cluster with several shards, all keys need the same {@code {tag}}. This class is not
 * thread-safe.
 *
 * @see AshlarClient#txn(Txn)
 */
public final class Txn {
    private final List<Map<String, Object>> compares = new ArrayList<>();
    private final List<Map<String, Object>> then = new ArrayList<>();
    private final List<Map<String, Object>> otherwise = new ArrayList<>();
    private List<Map<String, Object>> steps = then;

    /** Requires that the key has this revision. */
    public Txn ifRevision(String key, long revision) {
        return compare(key, "revision", revision);
    }

    /** Requires that the key does not exist. */
    public Txn ifAbsent(String key) {
        return compare(key, "absent", true);
    }

    /** Requires that the key exists. */
    public Txn ifExists(String key) {
        return compare(key, "exists", true);
    }

    /** Requires that the key has this value. */
    public Txn ifValue(String key, byte[] value) {
        return compare(key, "value", base64(value));
    }

    /** Requires that the key has this text as its value, in UTF-8. */
    public Txn ifValue(String key, String text) {
        return ifValue(key, Utf8.bytes(text));
    }

    /** Adds a step that writes a key. */
    public Txn put(String key, byte[] value) {
        return step("put", key, Map.of("value", base64(value)));
    }

    /** Adds a step that writes a text, in UTF-8. */
    public Txn put(String key, String text) {
        return step("put", key, Map.of("value", base64(Utf8.bytes(text)), "content_type", AshlarClient.TEXT));
    }

    /** Adds a step that writes a key with a content type and a time to live. */
    public Txn put(String key, byte[] value, String contentType, Duration ttl) {
        return step(
                "put", key, Map.of("value", base64(value), "content_type", contentType, "ttl", ttl.toMillis() + "ms"));
    }

    /** Adds a step that reads a key. It sees the effects of the steps before it. */
    public Txn get(String key) {
        return step("get", key, Map.of());
    }

    /** Adds a step that deletes a key. */
    public Txn delete(String key) {
        return step("delete", key, Map.of());
    }

    /** Begins the steps that run if a comparison does not hold. */
    public Txn otherwise() {
        steps = otherwise;
        return this;
    }

    private Txn compare(String key, String what, Object value) {
        compares.add(Map.of("key", key, what, value));
        return this;
    }

    private Txn step(String op, String key, Map<String, Object> rest) {
        Map<String, Object> step = new LinkedHashMap<>();
        step.put("op", op);
        step.put("key", key);
        step.putAll(rest);
        steps.add(step);
        return this;
    }

    private static String base64(byte[] value) {
        return Base64.getEncoder().encodeToString(value);
    }

    /** The first key, which determines the shard. */
    String key() {
        for (List<Map<String, Object>> each : List.of(compares, then, otherwise)) {
            if (!each.isEmpty()) {
                return (String) each.get(0).get("key");
            }
        }
        throw AshlarException.notSent(ErrorCode.INVALID_ARGUMENT, "the transaction has neither compares nor steps");
    }

    Call call(Map<String, String> headers) {
        Map<String, String> all = new LinkedHashMap<>(headers);
        all.putAll(Sender.JSON);
        byte[] body = Utf8.bytes(JsonValue.line(Map.of("if", compares, "then", then, "else", otherwise)));
        return new Call("POST", "/v1/txn", all, Optional.of(body));
    }

    static TxnResult result(Answer response) {
        JsonValue done = JsonValue.of(response);
        List<TxnResult.Step> steps = new ArrayList<>();
        for (JsonValue step : done.path("results")) {
            String key = step.path("key").asText();
            long revision = step.path("revision").asLong();
            steps.add(
                    switch (step.path("op").asText()) {
                        case "put" ->
                            new TxnResult.Put(
                                    key, revision, step.path("created").asBoolean());
                        case "delete" ->
                            new TxnResult.Deleted(
                                    key,
                                    step.path("deleted").asBoolean()
                                            ? OptionalLong.of(revision)
                                            : OptionalLong.empty());
                        default ->
                            new TxnResult.Got(
                                    key,
                                    step.path("found").asBoolean() ? Optional.of(Pages.entry(step)) : Optional.empty());
                    });
        }
        return new TxnResult(
                done.path("succeeded").asBoolean(),
                List.copyOf(steps),
                done.path("revision").asLong());
    }
}
