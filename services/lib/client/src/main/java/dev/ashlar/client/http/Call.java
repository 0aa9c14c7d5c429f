package dev.ashlar.client.http;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A request that may be sent more than once: a read, a write that carries an Idempotency-Key, so that a repetition
 * applies once (promise S4 in docs/architecture.md), or a write that is idempotent by nature (a lock of the same owner,
 * an order to coordinators). A put with a lease is the exception: see {@link #isRepeatable}.
 *
 * @param path path and query, percent-encoded
 */
public record Call(String method, String path, Map<String, String> headers, Optional<byte[]> body) {
    public static Call get(String path) {
        return new Call("GET", path, Map.of(), Optional.empty());
    }

    public boolean writes() {
        return !method.equals("GET");
    }

    /** Whether the call may be sent again after an unknown outcome. A put with a lease can have no idempotency key. */
    boolean isRepeatable() {
        return !path.contains("?lease=");
    }

    /**
     * The same write as a request for its stored response only. The mark is no header: a store of release 0.7.0 would
     * ignore a header and write, whereas it refuses an unknown parameter or field.
     */
    Call replay() {
        if (!method.equals("POST") || body.isEmpty()) {
            return new Call(method, path + (path.contains("?") ? "&" : "?") + "replay=true", headers, body);
        }
        // ISO 8859-1 keeps every byte. A body that is no JSON object in UTF-8 stays or becomes invalid.
        String json = new String(body.get(), StandardCharsets.ISO_8859_1).replaceFirst("\\{", "{\"replay\":true,");
        return new Call(method, path, headers, Optional.of(json.getBytes(StandardCharsets.ISO_8859_1)));
    }

    Call without(String header) {
        Map<String, String> others = new HashMap<>(headers);
        others.remove(header);
        return new Call(method, path, others, body);
    }

    Optional<String> idempotencyKey() {
        return Optional.ofNullable(headers.get("Idempotency-Key"));
    }
}
