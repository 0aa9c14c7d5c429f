package dev.ashlar.client.error;

import java.util.Optional;

/**
 * Thrown when no response has told whether a write was applied. The write may also still be applied later. Read the
 * key, or repeat the write with the same {@linkplain #idempotencyKey idempotency key}. A key that the client has
 * generated is never applied twice. Repeat a key of your own within a minute.
 */
public final class UnknownOutcomeException extends AshlarException {
    private static final long serialVersionUID = 1;

    private final String idempotencyKey;

    /** @param idempotencyKey the key that the write carried, or empty */
    public UnknownOutcomeException(String detail, Optional<String> idempotencyKey) {
        super("timeout", 0, detail);
        this.idempotencyKey = idempotencyKey.orElse("");
    }

    /** Returns the key with which the write can be repeated, or empty for a call that has none, such as a lock's. */
    public Optional<String> idempotencyKey() {
        return idempotencyKey.isEmpty() ? Optional.empty() : Optional.of(idempotencyKey);
    }
}
