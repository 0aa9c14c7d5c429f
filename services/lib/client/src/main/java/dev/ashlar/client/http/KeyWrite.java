package dev.ashlar.client.http;

import java.net.URLDecoder;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts the put or deletion of one key into an item of {@code POST /v1/batch}, and that item's result into the
 * response that the write would have got alone. Immutable.
 *
 * @param item the batch item, as JSON
 * @param ifAbsent whether the write is refused when there is such a key
 */
record KeyWrite(String item, boolean ifAbsent) {
    /** Largest value that is batched. Base64 makes values a third larger, and other writes would wait for them. */
    static final int VALUE_BYTES_MAX = 16 << 10;

    private static final String KEYS = "/v1/kv/";
    private static final String TTL = "?ttl=";
    private static final String QUOTED_REVISION = "\"[1-9]\\d{0,17}\"";
    /**
     * The headers that a batch item can express. The fencing header is not among them, since it applies to a whole
     * batch.
     */
    private static final List<String> HEADERS = List.of("Idempotency-Key", "If-Match", "If-None-Match", "Content-Type");

    /** Returns the batch item for a call; empty if no item can express the call. */
    static Optional<KeyWrite> of(Call call) {
        int query = call.path().indexOf('?');
        boolean put = call.method().equals("PUT");
        Map<String, String> headers = call.headers();
        String match = headers.getOrDefault("If-Match", "");
        String type = headers.getOrDefault("Content-Type", "");
        if ((!put && !call.method().equals("DELETE"))
                || !call.path().startsWith(KEYS)
                || (query >= 0
                        && (!call.path().startsWith(TTL, query) || call.path().indexOf('&', query) >= 0))
                || call.idempotencyKey().isEmpty()
                || call.body().orElse(new byte[0]).length > VALUE_BYTES_MAX
                || !HEADERS.containsAll(headers.keySet())
                || !(match.isEmpty() || match.matches(QUOTED_REVISION))
                || !type.equals(type.strip())) {
            return Optional.empty();
        }
        Map<String, Object> item = new LinkedHashMap<>();
        item.put("op", put ? "put" : "delete");
        item.put(
                "key",
                decoded(call.path()
                        .substring(KEYS.length(), query < 0 ? call.path().length() : query)));
        item.put("idempotency_key", call.idempotencyKey().get());
        if (put) {
            item.put("value", Base64.getEncoder().encodeToString(call.body().orElse(new byte[0])));
        }
        if (!type.isEmpty()) {
            item.put("content_type", type);
        }
        if (query >= 0) {
            item.put("ttl", call.path().substring(query + TTL.length()));
        }
        if (!match.isEmpty()) {
            item.put("revision", Long.parseLong(match, 1, match.length() - 1, 10));
        }
        boolean ifAbsent = headers.containsKey("If-None-Match");
        if (ifAbsent) {
            item.put("absent", true);
        }
        return Optional.of(new KeyWrite(JsonValue.line(item), ifAbsent));
    }

    private static String decoded(String path) {
        return path.indexOf('%') < 0 ? path : URLDecoder.decode(path, StandardCharsets.UTF_8);
    }

    /**
     * Returns the response that the write would have got alone.
     *
     * @param batch the response to the batch
     * @param answer the result of this item in that response
     */
    Answer answer(Answer batch, JsonValue answer) {
        Map<String, List<String>> headers = new LinkedHashMap<>();
        headers.put("Ashlar-Served-By", List.of(batch.header("Ashlar-Served-By")));
        if (answer.has("revision")) {
            String revision = answer.path("revision").asText();
            headers.put("Ashlar-Revision", List.of(revision));
            headers.put("ETag", List.of('"' + revision + '"'));
        }
        Map<String, Object> body = new LinkedHashMap<>(answer.fields());
        if (ifAbsent && answer.path("code").asText().equals("revision_mismatch")) {
            body.put("code", "exists");
        }
        return new Answer(
                batch.from(),
                answer.path("status").asInt(),
                HttpHeaders.of(headers, (name, value) -> true),
                JsonValue.line(body).getBytes(StandardCharsets.UTF_8));
    }
}
