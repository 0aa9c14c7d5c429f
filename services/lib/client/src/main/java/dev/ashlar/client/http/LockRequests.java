package dev.ashlar.client.http;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.common.error.ErrorCode;

/**
 * The requests of one owner for one lock. All may be retried: the same owner gets the same lock under the same token.
 *
 * @param ttl as the API writes it, such as {@code 30s}
 */
public record LockRequests(String name, String owner, String ttl) {
    private static final long SLICE_MS_MIN = 100;
    private static final long SLICE_MS_MAX = 30_000;
    private static final Map<String, String> JSON = Map.of("Content-Type", "application/json");
    private static final Map<String, String> KEEPING_PLACE =
            Map.of("Content-Type", "application/json", "Ashlar-Keep-Place", "true");

    /** Sends a call, and returns the response whatever its status. */
    public interface Exchange<E extends Exception> {
        Answer send(Call call) throws E;
    }

    /** Throws unless the response is a success, or says that another owner holds the lock. */
    public static Answer decided(Answer response) {
        if (!response.ok() && !Problem.parse(response).code().equals(ErrorCode.LOCKED.code())) {
            throw Problem.of(response);
        }
        return response;
    }

    /**
     * Waits for the lock, and returns the last response, which is {@link #decided}. Each request waits for only a slice
     * of the time, so that a frozen store can be distinguished from a store that waits for the lock. The slice also
     * fits the shorter attempt that follows a frozen store.
     *
     * @param timeout of one call
     * @param asksAgain whether the owner keeps its place in a keyspace's queue after the wait, as between the slices
     */
    public <E extends Exception> Answer await(Duration wait, Duration timeout, boolean asksAgain, Exchange<E> exchange)
            throws E {
        long sliceMs = Math.min(SLICE_MS_MAX, Math.max(SLICE_MS_MIN, timeout.toMillis() / 6));
        long startNanos = System.nanoTime();
        Grace grace = new Grace(wait.compareTo(timeout) < 0 ? wait : timeout);
        while (true) {
            long leftMs =
                    Math.max(0, wait.minusNanos(System.nanoTime() - startNanos).toMillis());
            Call slice = acquire(Math.min(sliceMs, leftMs), asksAgain || leftMs > sliceMs);
            Answer response = grace.retry(() -> decided(exchange.send(slice)));
            if (response.ok() || leftMs <= sliceMs) {
                return response;
            }
        }
    }

    /** Renews the lock. If the lock has expired and is free, this acquires it under a new token. */
    public Call renew() {
        return acquire(0, false);
    }

    public Call release() {
        return call("DELETE", JSON, Map.of("owner", owner));
    }

    private Call acquire(long waitMs, boolean keepsPlace) {
        return call(
                "POST", keepsPlace ? KEEPING_PLACE : JSON, Map.of("owner", owner, "ttl", ttl, "wait", waitMs + "ms"));
    }

    private Call call(String method, Map<String, String> headers, Map<String, String> body) {
        return new Call(method, Paths.lock(name), headers, Optional.of(Utf8.bytes(JsonValue.line(body))));
    }
}
