package dev.ashlar.client.http;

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

    Optional<String> idempotencyKey() {
        return Optional.ofNullable(headers.get("Idempotency-Key"));
    }
}
