package dev.ashlar.access.answer;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

/**
 * Error responses for requests that match no route: those for an unknown path, and those that the router rejects before
 * matching, such as {@code OPTIONS *} or a request without {@code Host}. Runs on event loops.
 */
public final class UnroutedRequests {
    private UnroutedRequests() {}

    /**
     * Registers handlers that send a JSON error for unknown paths and malformed requests. They take precedence over
     * Quarkus's failure handler, whose responses have no body.
     */
    public static void register(Router router) {
        router.route()
                .order(Integer.MAX_VALUE)
                .handler(routing -> ProblemAnswer.send(routing.request(), nothingHere(routing.request())));
        router.route().order(Integer.MIN_VALUE).failureHandler(UnroutedRequests::failed);
    }

    private static void failed(RoutingContext routing) {
        HttpServerResponse response = routing.response();
        int status = routing.statusCode();
        if (response.headWritten() || (status != 400 && status != 404)) {
            routing.next();
            return;
        }
        CacheHeaders.set(response);
        ProblemAnswer.discardBody(routing.vertx(), routing.request());
        ProblemAnswer.send(
                routing.request(), status == 404 ? nothingHere(routing.request()) : notValid(routing.failure()));
    }

    /**
     * The 404 error for an unknown path. A missing key also gets 404, so clients tell the two apart by the error
     * message.
     */
    public static ApiException nothingHere(HttpServerRequest request) {
        return new ApiException(
                ErrorCode.NOT_FOUND,
                "there is nothing at this address"
                        + ("/".equals(request.path())
                                ? "; the API is below /v1, and the coordinators serve the dashboard"
                                : ""));
    }

    private static ApiException notValid(Throwable why) {
        return new ApiException(
                ErrorCode.INVALID_ARGUMENT,
                why == null || why.getMessage() == null ? "the request is not valid HTTP" : why.getMessage());
    }
}
