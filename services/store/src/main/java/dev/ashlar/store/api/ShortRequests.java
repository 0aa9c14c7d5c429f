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
 * Decides whether a request is short: expected to end soon, so that it holds a slot of a concurrency limit and its
 * latency adjusts that limit. The store and the keyspaces both use this definition.
 */
public final class ShortRequests {
    private ShortRequests() {}

    /** Whether a request of this admission class is short. The query and the content type may be null. */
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
     * Whether a request is short and names no keyspace. A request in a keyspace is admitted once its keyspace is found.
     */
    static boolean isShortWithoutKeyspace(HttpServerRequest request, String path) {
        return isShortWithoutKeyspace(
                request.method(), path, request.query(), request.getHeader(HttpHeaders.CONTENT_TYPE));
    }

    /** Whether a request is short and names no keyspace. The query and the content type may be null. */
    static boolean isShortWithoutKeyspace(HttpMethod method, String path, String query, String contentType) {
        CallPath call = CallPath.nearest(path);
        return call.inKeyspace() != InKeyspace.ONLY && isShort(call.admission(), method, query, contentType);
    }

    /** Whether the parameter {@code wait}, decoded as the route decodes it, is above zero. */
    private static boolean waits(String query) {
        // Most queries have neither the word nor an escape that could hide it, and need no parsing.
        if (query == null || (query.indexOf('%') < 0 && !query.contains("wait"))) {
            return false;
        }
        try {
            String wait = QueryString.find(query, "wait");
            return !wait.isEmpty() && Durations.parseMs("parameter 'wait'", wait, 0, Limits.WAIT_MS_MAX) > 0;
        } catch (ApiException invalid) {
            // The route refuses the request at once.
            return false;
        }
    }
}
