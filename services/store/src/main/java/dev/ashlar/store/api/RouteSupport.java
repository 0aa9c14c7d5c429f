package dev.ashlar.store.api;

import java.util.Optional;
import java.util.function.BiConsumer;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import org.jboss.logging.Logger;

import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.access.call.CallPath;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.access.filter.KeyspacePath;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.query.PercentDecoder;
import dev.ashlar.store.kv.command.FencingToken;
import dev.ashlar.store.kv.row.Keys;
import dev.ashlar.store.membership.ClusterMap;
import dev.ashlar.store.membership.Membership;

/**
 * Shared code of the Vert.x routes: registration, method checks, and JSON and error responses. Runs on the event loop
 * of the request.
 */
@Singleton
public class RouteSupport {
    /**
     * Position of the API's routes in the Vert.x router: after the route for {@code /v1/kv/{key}}, and before Quarkus's
     * own handlers, which would consume the request body and apply their own size limit.
     */
    public static final int ORDER = Integer.MIN_VALUE + 1_000;

    private static final Logger LOG = Logger.getLogger(RouteSupport.class);

    private final Membership membership;
    private final Bodies bodies;

    @Inject
    RouteSupport(Membership membership, Bodies bodies) {
        this.membership = membership;
        this.bodies = bodies;
    }

    /**
     * Registers one handler for the path of an API endpoint. The handler serves every HTTP method that {@link HttpCall}
     * lists for that path; other methods get 405. It receives the request and the value of the path parameter
     * {@code name}, which is null if the path has no such parameter.
     */
    public void on(Router router, HttpCall call, BiConsumer<HttpServerRequest, String> handler) {
        CallPath path = CallPath.of(call);
        router.route(path.route()).order(ORDER).handler(routing -> {
            HttpServerRequest request = routing.request();
            guarded(request, () -> {
                checkMethod(request, path, path.template());
                handler.accept(request, routing.pathParam("name"));
            });
        });
    }

    /**
     * Sets the {@code Allow} header and throws {@code method_not_allowed} if the path does not support the request's
     * HTTP method.
     *
     * @param subject names the path in the message
     */
    public static void checkMethod(HttpServerRequest request, CallPath path, String subject) {
        if (!path.allows(request.method().name())) {
            request.response().putHeader(HttpHeaders.ALLOW, path.allowHeader());
            throw new ApiException(ErrorCode.METHOD_NOT_ALLOWED, request.method() + " is not supported for " + subject);
        }
    }

    /**
     * Registers a handler for all paths below a prefix, also in a keyspace. The rest of the path is decoded and
     * validated as a key.
     */
    public void under(Router router, String prefix, BiConsumer<HttpServerRequest, String> handler) {
        // Before the route for the prefix without its last slash, which would also match an empty name.
        router.route().order(ORDER - 1).handler(routing -> {
            HttpServerRequest request = routing.request();
            String path = KeyspacePath.plain(request.path());
            if (path == null || !path.startsWith(prefix)) {
                routing.next();
                return;
            }
            guarded(request, () -> {
                String rest = path.substring(prefix.length());
                if (rest.length() > 3 * Limits.KEY_BYTES_MAX) {
                    throw new ApiException(
                            ErrorCode.KEY_TOO_LONG, "the name has more than " + Limits.KEY_BYTES_MAX + " bytes");
                }
                String name = PercentDecoder.decode(rest, false, "the name");
                Keys.check(name);
                handler.accept(request, name);
            });
        });
    }

    /** Runs a task, and turns an exception into an error response. */
    public void guarded(HttpServerRequest request, Runnable task) {
        try {
            task.run();
        } catch (ApiException refused) {
            fail(request, refused);
        } catch (RuntimeException bug) {
            LOG.errorf(bug, "%s %s", request.method(), request.path());
            fail(request, new ApiException(ErrorCode.INTERNAL, "the request failed; see the log of the store"));
        }
    }

    /**
     * Returns the number of shards. Throws the retryable error {@code no_leader} if this store has not received the
     * shard map from the coordinators yet.
     */
    public int shards(ClusterMap map) {
        if (map.shards() == 0) {
            throw new ApiException(ErrorCode.NO_LEADER, "this store has not been registered yet", 1_000);
        }
        return map.shards();
    }

    public static Optional<String> idempotencyKey(HttpServerRequest request) {
        return Optional.ofNullable(request.getHeader(Headers.IDEMPOTENCY_KEY));
    }

    /** Whether the header is {@code true}. Throws {@code invalid_argument} unless it is that, {@code false} or absent. */
    public static boolean flag(HttpServerRequest request, CharSequence header) {
        String value = request.getHeader(header);
        if (value != null && !value.equals("true") && !value.equals("false")) {
            throw new ApiException(ErrorCode.INVALID_ARGUMENT, header + " must be true or false. Nothing was changed");
        }
        return "true".equals(value);
    }

    public static Optional<FencingToken> fence(HttpServerRequest request) {
        return Fences.of(request);
    }

    public void fail(HttpServerRequest request, ApiException problem) {
        if (!request.response().ended() && !request.response().closed()) {
            bodies.refuse(request, problem);
        }
    }

    /** Sends an error response, with the number of the affected shard in the header {@code Ashlar-Shard}. */
    public void fail(HttpServerRequest request, int shard, ApiException problem) {
        fail(request, shard, problem, "");
    }

    /**
     * Sends an error response whose body has extra JSON fields. {@code members} lists them without braces, as in
     * {@code "a":1,"b":2}, and may be empty.
     */
    public void fail(HttpServerRequest request, int shard, ApiException problem, String members) {
        if (!request.response().ended() && !request.response().closed()) {
            request.response().putHeader(Headers.SHARD, Integer.toString(shard));
            ProblemAnswer.send(request, problem, members);
        }
    }

    /** Sends a JSON response with the headers {@code Ashlar-Shard} and {@code Ashlar-Revision}. */
    public void json(HttpServerRequest request, int status, int shard, long revision, String body) {
        HttpServerResponse response = request.response();
        if (!response.ended() && !response.closed()) {
            response.headers()
                    .set(Headers.SHARD, Integer.toString(shard))
                    .set(Headers.REVISION, Long.toString(revision));
            json(request, status, body);
        }
    }

    public void json(HttpServerRequest request, int status, String body) {
        HttpServerResponse response = request.response();
        if (!response.ended() && !response.closed()) {
            response.headers().set(HttpHeaders.CONTENT_TYPE, Headers.JSON).set(Headers.SERVED_BY, membership.name());
            response.setStatusCode(status).end(Buffer.buffer(body));
        }
    }

    /** Sends a response without a body. */
    public void empty(HttpServerRequest request, int status, int shard, long revision) {
        HttpServerResponse response = request.response();
        if (!response.ended() && !response.closed()) {
            response.headers()
                    .set(Headers.SHARD, Integer.toString(shard))
                    .set(Headers.SERVED_BY, membership.name())
                    .set(Headers.REVISION, Long.toString(revision));
            response.setStatusCode(status).end();
        }
    }
}
