package dev.ashlar.store.http.watch;

import java.util.Optional;
import java.util.Set;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.impl.ContextInternal;
import io.vertx.ext.web.Router;

import dev.ashlar.access.call.HttpCall;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.key.ShardHash;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.store.api.AccessRoute;
import dev.ashlar.store.api.Connections;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.http.KeyScope;
import dev.ashlar.store.http.KeyScopes;
import dev.ashlar.store.kv.row.Keys;
import dev.ashlar.store.membership.Membership;
import dev.ashlar.store.watch.Feed;
import dev.ashlar.store.watch.Filter;
import dev.ashlar.store.watch.KeyspaceWatches;
import dev.ashlar.store.watch.SharedTimers;
import dev.ashlar.store.watch.Sink;

/**
 * Serves watches as server-sent events: {@code GET /v1/watch} and its equivalent for a named keyspace.
 *
 * <ol>
 *   <li>The first event, {@code open}, has the starting cursor. Each later put or delete of a watched key is an event,
 *       in revision order within its shard, with the cursor after that change.
 *   <li>A client resumes at any store by sending a cursor in {@code Last-Event-ID} or {@code from}.
 *   <li>If the changes after the cursor were compacted away, the response is 410 {@code compacted}. A stream that has
 *       already begun ends with the event {@code resync} instead.
 *   <li>The bearer token is checked again periodically. If it no longer permits the watch, the watch ends with the
 *       event {@code refused}.
 * </ol>
 */
@Singleton
public class WatchRoute {
    private static final Set<String> PARAMETERS = Set.of("prefix", "key", "from", "keys_only");
    private static final String LAST_EVENT_ID = "Last-Event-ID";
    private static final long RECHECK_MS = 10_000;
    /**
     * Time in milliseconds for a client to read the final event after the server ends its watch. The connection is then
     * closed.
     */
    private static final long LAST_EVENT_MS = 30_000;
    /**
     * Time for a client whose watch was ended for reading too slowly to read the final event, before its connection is
     * closed. Kept short, since the client's unsent events hold memory.
     */
    private static final long SLOW_CLIENT_LAST_EVENT_MS = 1_000;

    private static final String EVENT_STREAM = "text/event-stream";

    private final SharedTimers<Watch> rechecks = new SharedTimers<>(RECHECK_MS, due -> due.forEach(Watch::recheck));
    private final Vertx vertx;
    private final KeyScopes scopes;
    private final Feed feed;
    private final KeyspaceWatches keyspaces;
    private final Membership membership;
    private final RouteSupport calls;
    private final AccessRoute access;

    @Inject
    WatchRoute(
            Vertx vertx,
            KeyScopes scopes,
            Feed feed,
            KeyspaceWatches keyspaces,
            Membership membership,
            RouteSupport calls,
            AccessRoute access,
            MeterRegistry registry) {
        this.vertx = vertx;
        this.scopes = scopes;
        this.keyspaces = keyspaces;
        this.feed = feed;
        this.membership = membership;
        this.calls = calls;
        this.access = access;
        Gauge.builder("ashlar_watches", feed, Feed::watchers)
                .description("Watches and requests that wait for a change")
                .register(registry);
        Gauge.builder("ashlar_watch_unsent_bytes", feed, Feed::unsentBytes)
                .description("Bytes of events that the clients of watches have not received yet")
                .register(registry);
    }

    void register(@Observes Router router) {
        scopes.on(router, HttpCall.WATCH, (routing, scope) -> handle(routing.request(), scope));
    }

    private void handle(HttpServerRequest request, KeyScope scope) {
        boolean head = request.method().equals(HttpMethod.HEAD);

        QueryString query = QueryString.parse(request.query(), PARAMETERS);
        if (query.has("key") && query.has("prefix")) {
            throw new ApiException(ErrorCode.INVALID_ARGUMENT, "'key' and 'prefix' exclude each other");
        }
        boolean exact = query.has("key");
        String text = exact ? query.text("key") : query.text("prefix");
        if (exact) {
            Keys.check(text);
        } else {
            Keys.checkBound("parameter 'prefix'", text);
        }
        Filter filter = new Filter(
                text,
                exact,
                exact ? ShardHash.shardOf(text, scope.shards()) : -1,
                query.flag("keys_only") ? SseText.KEYS_ONLY : SseText.WITH_VALUES);
        // Ignore an empty Last-Event-ID header, and use the query parameter 'from'. A client may send the header empty
        // if it has not received an event yet.
        Optional<String> cursor = Optional.ofNullable(request.getHeader(LAST_EVENT_ID))
                .filter(given -> !given.isEmpty())
                .or(() -> query.get("from").filter(given -> !given.isEmpty()));
        if (head) {
            begin(request.response());
            request.response().end();
            return;
        }
        // Run the watch on the event loop's root Vert.x context. Vert.x gives each request a duplicate of that context,
        // on which tasks are more expensive to run.
        Context context = vertx.getOrCreateContext();
        Context loop = context instanceof ContextInternal internal ? internal.unwrap() : context;
        new Watch(request, scope, loop).start(filter, cursor);
    }

    private void begin(HttpServerResponse response) {
        response.headers()
                .set(HttpHeaders.CONTENT_TYPE, EVENT_STREAM)
                .set(HttpHeaders.CACHE_CONTROL, "no-store")
                .set("X-Accel-Buffering", "no")
                .set(Headers.SERVED_BY, membership.name());
    }

    /** Streams the changes of one watch request to its client as server-sent events. Confined to its event loop. */
    private final class Watch implements Sink {
        private final HttpServerRequest request;
        private final HttpServerResponse response;
        private final KeyScope scope;
        private final Context context;
        private Runnable unsubscribe = () -> {};
        /** Ends the wait for the opening, or later the checks of the token. */
        private Runnable stopTimer = () -> {};

        private boolean open;

        Watch(HttpServerRequest request, KeyScope scope, Context context) {
            this.scope = scope;
            this.request = request;
            this.response = request.response();
            this.context = context;
        }

        void start(Filter filter, Optional<String> cursor) {
            unsubscribe = scope.keyspace().isKeyTable()
                    ? feed.subscribe(filter, cursor, this, context)::close
                    : keyspaces.subscribe(
                            scope.keyspace(),
                            scope.backend().orElseThrow(),
                            filter,
                            cursor,
                            this,
                            this::refused,
                            context);
            response.closeHandler(gone -> close());
            response.exceptionHandler(broken -> close());
            long timer = vertx.setTimer(Limits.WRITE_TIMEOUT_MS, late -> {
                if (!open) {
                    close();
                    calls.fail(
                            request,
                            new ApiException(
                                    ErrorCode.NO_LEADER,
                                    "this store receives no changes of a shard at the moment",
                                    1_000));
                }
            });
            stopTimer = () -> vertx.cancelTimer(timer);
        }

        @Override
        public void open(String cursor) {
            open = true;
            stopTimer.run();
            response.setChunked(true);
            begin(response);
            response.write(SseText.open(cursor));
            stopTimer = rechecks.add(context, WatchRoute.class, this);
        }

        private void recheck() {
            access.refusalNow(request, scope.path(HttpCall.WATCH.path())).ifPresent(this::refused);
        }

        private void refused(ApiException why) {
            close();
            if (!open) {
                calls.fail(request, why);
            } else if (!response.ended() && !response.closed()) {
                last(SseText.refused(why), LAST_EVENT_MS);
            }
        }

        @Override
        public void write(Buffer bytes, Runnable written) {
            response.write(bytes).onComplete(done -> written.run());
        }

        @Override
        public void compacted(String detail) {
            stopTimer.run();
            if (open) {
                last(SseText.resync(ErrorCode.COMPACTED, detail), LAST_EVENT_MS);
            } else {
                calls.fail(request, new ApiException(ErrorCode.COMPACTED, detail));
            }
        }

        @Override
        public void tooSlow(String detail) {
            stopTimer.run();
            last(SseText.resync(ErrorCode.TOO_MANY_REQUESTS, detail), SLOW_CLIENT_LAST_EVENT_MS);
        }

        private void last(String event, long timeoutMs) {
            long cut = vertx.setTimer(timeoutMs, late -> Connections.cut(request));
            response.end(event).onComplete(taken -> vertx.cancelTimer(cut));
        }

        @Override
        public void end(String why) {
            stopTimer.run();
            if (open) {
                last(SseText.comment(why), LAST_EVENT_MS);
            } else {
                calls.fail(request, new ApiException(ErrorCode.NO_LEADER, why, 1_000));
            }
        }

        private void close() {
            stopTimer.run();
            unsubscribe.run();
        }
    }
}
