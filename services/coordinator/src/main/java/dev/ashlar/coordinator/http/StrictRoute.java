package dev.ashlar.coordinator.http;

import java.util.Set;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;

import dev.ashlar.access.answer.BodyForm;
import dev.ashlar.access.filter.AccessFilter;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.query.QueryString;

/**
 * Behind the access filter, in front of the framework, which is not strict about these things:
 *
 * <ol>
 *   <li>What is not a method of a path is refused, 405 with {@code Allow}. The framework names the methods of other
 *       paths too, or none, and knows nothing of the streams.
 *   <li>A parameter that a call does not know, that comes twice or is empty is refused, 400, as the stores do: a
 *       mistyped {@code limt=5} must not be taken for the default.
 *   <li>Whoever prefers another form gets JSON, as from the stores, not 406.
 * </ol>
 */
@ApplicationScoped
public class StrictRoute {
    private static final String READ = "GET, HEAD";
    private static final String ORDER = "POST";
    private static final CharSequence JSON = HttpHeaders.createOptimized("application/json");

    void register(@Observes Router router) {
        strict(router, "/v1/cluster", READ);
        strict(router, "/v1/events", READ, "after", "limit");
        strict(router, "/v1/gate", READ, "statefulset", "ordinal");
        stream(router, "/v1/events/stream", "text/event-stream", "after");
        stream(router, "/v1/backup", "application/vnd.ashlar.backup");
        strict(router, "/v1/stores/:name/drain", ORDER);
        strict(router, "/v1/stores/:name/undrain", ORDER);
        strict(router, "/v1/stores/:name/decommission", ORDER);
        strict(router, "/v1/shards/:id/transfer", ORDER);
        strict(router, "/v1/finalize", READ + ", " + ORDER);
    }

    /**
     * Registers a call with a long, streamed response. A {@code HEAD} request gets only the headers, before any of the
     * body is produced.
     */
    private static void stream(Router router, String path, String type, String... parameters) {
        checked(router, path, READ, parameters);
        router.head(path).order(AccessFilter.ORDER + 2).handler(routing -> routing.response()
                .putHeader(HttpHeaders.CONTENT_TYPE, type)
                .end());
    }

    /** Registers a call whose response is one JSON document. */
    private static void strict(Router router, String path, String methods, String... parameters) {
        checked(router, path, methods, parameters);
        router.route(path).order(AccessFilter.ORDER + 2).handler(routing -> {
            routing.request().headers().set(HttpHeaders.ACCEPT, JSON);
            routing.next();
        });
    }

    /** Calls without parameters take any, which do nothing. */
    private static void checked(Router router, String path, String methods, String... parameters) {
        Set<String> known = Set.of(parameters);
        router.route(path).order(AccessFilter.ORDER + 1).handler(routing -> {
            HttpServerRequest request = routing.request();
            try {
                method(request, methods);
                length(request);
                BodyForm.refusal(request).ifPresent(refused -> {
                    throw refused;
                });
                if (!known.isEmpty()) {
                    parameters(request, known);
                }
            } catch (ApiException refused) {
                AccessFilter.refuse(routing, refused);
                return;
            }
            routing.next();
        });
    }

    private static void method(HttpServerRequest request, String methods) {
        String method = request.method().name();
        if (!(", " + methods + ",").contains(", " + method + ",")) {
            request.response().putHeader(HttpHeaders.ALLOW, methods);
            throw new ApiException(
                    ErrorCode.METHOD_NOT_ALLOWED, "method " + method + " is not supported for this path");
        }
    }

    /** The framework would refuse a body of this length without a word. */
    private static void length(HttpServerRequest request) {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        if (length != null && Long.parseLong(length) > Limits.JSON_BODY_BYTES_MAX) {
            throw new ApiException(
                    ErrorCode.VALUE_TOO_LARGE,
                    "the body has more than " + Limits.JSON_BODY_BYTES_MAX + " bytes, which is the limit");
        }
    }

    private static void parameters(HttpServerRequest request, Set<String> known) {
        QueryString query = QueryString.parse(request.query(), known);
        for (String name : known) {
            if (query.has(name) && query.text(name).isEmpty()) {
                throw new ApiException(ErrorCode.INVALID_ARGUMENT, "parameter '" + name + "' is empty");
            }
        }
    }
}
