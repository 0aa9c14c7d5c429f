package dev.ashlar.store.http;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;

import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

/**
 * Makes {@code /v1/cluster}, which the framework serves, answer like every other call: what is not a method of it is
 * refused with {@code Allow} and a problem, and whoever prefers another form gets JSON, not an empty 406.
 */
@ApplicationScoped
public class MethodsRoute {
    void register(@Observes Router router) {
        router.route("/v1/cluster").order(RouteSupport.ORDER).handler(routing -> {
            HttpMethod method = routing.request().method();
            if (method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD)) {
                routing.request().headers().set(HttpHeaders.ACCEPT, Headers.JSON);
                routing.next();
                return;
            }
            routing.response().putHeader(HttpHeaders.ALLOW, "GET, HEAD");
            ProblemAnswer.send(
                    routing.request(),
                    new ApiException(
                            ErrorCode.METHOD_NOT_ALLOWED, "method " + method + " is not supported for this path"));
        });
    }
}
