package dev.ashlar.access;

import java.util.concurrent.TimeUnit;

import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;

import dev.ashlar.access.peer.Responses;

/**
 * A fully buffered HTTP response from another process.
 *
 * <p>Vert.x discards body bytes that arrive before a handler is attached, so the body would appear empty. This class
 * therefore attaches all handlers on the event loop, where a slow calling thread cannot delay them. A request's own
 * timeout covers only the response headers, so a body that stalls fails after {@link #BODY_TIMEOUT_MS}.
 */
public record HttpAnswer(int status, MultiMap headers, Buffer body) {
    /** Time allowed for the response body after the headers have arrived, in milliseconds. */
    static final long BODY_TIMEOUT_MS = 10_000;

    /**
     * Whether this error response comes from a proxy rather than from an Ashlar process. If so, the request may or may
     * not have been executed.
     */
    public boolean isProxyError() {
        return Responses.isProxyError(status, headers, body);
    }

    /**
     * Sends a request and reads the whole response. Thread-safe.
     *
     * @param request the result of {@link io.vertx.core.http.HttpClient#request}, which completes on an event loop
     * @param body the request body; may be empty
     */
    public static Future<HttpAnswer> of(Future<HttpClientRequest> request, Buffer body) {
        return of(request, body, BODY_TIMEOUT_MS);
    }

    static Future<HttpAnswer> of(Future<HttpClientRequest> request, Buffer body, long bodyTimeoutMs) {
        return request.compose(open -> of(open, body, bodyTimeoutMs));
    }

    /**
     * Sends a request that has a connection but is not yet sent, and reads the whole response. Must be called on the
     * request's event loop.
     */
    public static Future<HttpAnswer> of(HttpClientRequest open, Buffer body) {
        return of(open, body, BODY_TIMEOUT_MS);
    }

    private static Future<HttpAnswer> of(HttpClientRequest open, Buffer body, long bodyTimeoutMs) {
        return (body.length() == 0 ? open.send() : open.send(body)).compose(response -> response.body()
                .timeout(bodyTimeoutMs, TimeUnit.MILLISECONDS)
                .onFailure(late -> open.reset())
                .map(bytes -> new HttpAnswer(response.statusCode(), response.headers(), bytes)));
    }
}
