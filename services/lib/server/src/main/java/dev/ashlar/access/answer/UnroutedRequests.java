package dev.ashlar.access.answer;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

/**
 * Problems for requests that reach no route: those to an address that nobody serves, and those that the router refuses
 * before it looks for a route, such as {@code OPTIONS *} and a request without a {@code Host}. On event loops.
 */
public final class UnroutedRequests {
    private UnroutedRequests() {}

    /** Registers the last route, and the first one for failures: that of the framework answers without a body. */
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

    /** The problem of an address that nobody serves. Clients tell it from a missing key by its text. */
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
