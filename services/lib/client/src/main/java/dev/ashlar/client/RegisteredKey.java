package dev.ashlar.client;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.client.http.Answer;
import dev.ashlar.client.http.Call;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.client.http.Paths;

/**
 * The requests for the key of a {@link Registration}, which has a TTL. Only {@link #delete} removes the key, whatever
 * fails. A renewal has the condition of the last revision, so a delayed one undoes neither an update nor the deletion.
 * A put that is applied twice does no harm, so it has no idempotency key. Not thread-safe.
 */
final class RegisteredKey {
    private static final int PRECONDITION_FAILED = 412;

    private final Sender sender;
    private final String key;
    private final Duration ttl;
    private final String query;
    private byte[] acknowledged;

    /** The revision of the last write; 0 while the key is missing. */
    private long revision;

    /** The value of the last write, unless that write was acknowledged. */
    private byte[] inDoubt;

    RegisteredKey(Sender sender, String key, Duration ttl) {
        this.sender = sender;
        this.key = key;
        this.ttl = ttl;
        this.query = "?ttl=" + ttl.toMillis() + "ms";
    }

    /** Writes the key, and restarts its TTL. */
    void write(byte[] value) {
        inDoubt = value;
        Call put = put(value, Map.of("Content-Type", AshlarClient.TEXT));
        // The retries of an update, as at the keyspace's rate limit, must leave time for the next renewal.
        revision = revisionOf(revision == 0 ? send(put) : sender.sendWithin(put, key, ttl.dividedBy(3)));
        acknowledged = value;
        inDoubt = null;
    }

    /**
     * Restarts the TTL of a key that was written. Returns false if the key is missing, or another write has changed it.
     */
    boolean renew() {
        String etag = "\"" + revision + "\"";
        Answer response = send(new Call("POST", Paths.ttl(key) + query, Map.of("If-Match", etag), Optional.empty()));
        if (response.ok()) {
            return true;
        }
        if (response.status() != PRECONDITION_FAILED) {
            // Stores of 0.7.0 do not have the call, and later ones refuse it until `ashlar finalize`.
            response = send(put(acknowledged, Map.of("Content-Type", AshlarClient.TEXT, "If-Match", etag)));
        }
        revision = response.status() == PRECONDITION_FAILED ? 0 : revisionOf(response);
        return revision != 0;
    }

    /** Deletes the key by {@link Sender#cleanUp}, unless another process has taken it over. */
    void delete() {
        deleteIf(acknowledged);
        deleteIf(inDoubt);
    }

    private void deleteIf(byte[] value) {
        if (value != null) {
            AshlarClient.succeeded(
                    sender.cleanUp(new Txn().ifValue(key, value).delete(key).call(Map.of()), key));
        }
    }

    private Call put(byte[] value, Map<String, String> headers) {
        return new Call("PUT", Paths.key(key) + query, headers, Optional.of(value));
    }

    private Answer send(Call call) {
        return sender.send(call, key, Hold.attemptLimit(ttl));
    }

    private static long revisionOf(Answer put) {
        return JsonValue.of(AshlarClient.succeeded(put)).path("revision").asLong();
    }
}
