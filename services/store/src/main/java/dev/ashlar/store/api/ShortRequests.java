package dev.ashlar.store.api;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.access.call.CallPath;
import dev.ashlar.access.call.HttpCall.AdmissionClass;
import dev.ashlar.access.call.HttpCall.InKeyspace;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.query.Durations;
import dev.ashlar.common.query.QueryString;

/**
 * Decides whether a request is "short", that is, expected to end soon. Only short requests count towards a concurrency
 * limit, and their latency adjusts that limit. The store's admission control and that of each keyspace both use this
 * definition.
 */
public final class ShortRequests {
    private ShortRequests() {}

    /**
     * Whether a request is expected to end soon, unlike a long poll or a stream, and so counts towards the concurrency
     * limit. The query and the content type may be null.
     */
    public static boolean isShort(AdmissionClass admission, HttpMethod method, String query, String contentType) {
        return switch (admission) {
            case SHORT -> true;
            case SHORT_UNLESS_WAITING ->
                !(method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD)) || !waits(query);
            case SHORT_UNLESS_STREAMED -> !Headers.isLines(contentType);
            case LONG, LARGE, RENEWAL -> false;
        };
    }

    /**
     * Whether the store's admission control counts a request towards its concurrency limit. False for long requests,
     * such as long polls and streams, and for a path that names a keyspace, whose own limit is applied later.
     */
    static boolean isShortWithoutKeyspace(HttpServerRequest request, String path) {
        return isShortWithoutKeyspace(
                request.method(), path, request.query(), request.getHeader(HttpHeaders.CONTENT_TYPE));
    }

    /**
     * Whether the store's admission control counts a request towards its concurrency limit. Long requests, such as long
     * polls and streams, do not count. Nor do requests below {@code /v1/keyspaces/NAME}: each keyspace has its own
     * limit, which is applied later. The query and the content type may be null.
     */
    static boolean isShortWithoutKeyspace(HttpMethod method, String path, String query, String contentType) {
        CallPath call = CallPath.nearest(path);
        return call.inKeyspace() != InKeyspace.ONLY && isShort(call.admission(), method, query, contentType);
    }

    /**
     * Whether the query asks for a long poll, that is, its parameter {@code wait} is a duration above zero. The
     * parameter must be decoded as the route decodes it.
     */
    private static boolean waits(String query) {
        // Fast path: a long poll needs the query parameter "wait". Skip parsing unless the query contains that text, or
        // a '%' that might encode it (%77ait).
        if (query == null || (query.indexOf('%') < 0 && !query.contains("wait"))) {
            return false;
        }
        try {
            String wait = QueryString.find(query, "wait");
            return !wait.isEmpty() && Durations.parseMs("parameter 'wait'", wait, 0, Limits.WAIT_MS_MAX) > 0;
        } catch (ApiException invalid) {
            // The request's handler will refuse the invalid query at once, so do not exempt the request from the
            // concurrency limit as a long poll.
            return false;
        }
    }
}
