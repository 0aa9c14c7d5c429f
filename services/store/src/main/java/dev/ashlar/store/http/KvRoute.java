package dev.ashlar.store.http;

import java.util.Optional;
import java.util.Set;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import org.jboss.logging.Logger;

import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.access.call.CallPath;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.access.filter.KeyspacePath;
import dev.ashlar.access.load.Admission;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.key.ShardHash;
import dev.ashlar.common.query.PercentDecoder;
import dev.ashlar.common.query.QueryString;
import dev.ashlar.store.api.AccessRoute;
import dev.ashlar.store.api.Bodies;
import dev.ashlar.store.api.BodyReader;
import dev.ashlar.store.api.Fences;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.forward.RequestDeadlines;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.http.command.KeyedWrites;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.kv.command.Precondition;
import dev.ashlar.store.kv.row.ContentTypes;
import dev.ashlar.store.kv.row.Keys;
import dev.ashlar.store.watch.Feed;
import dev.ashlar.store.watch.KeyspaceWatches;

/**
 * {@code /v1/kv/{key}} and {@code /v1/ttl/{key}}, also in a keyspace: every request for a key that the fast path
 * ({@link PlainRequests}) has not served. Only the request metrics, the access filter and admission control precede this route.
 *
 * <ol>
 *   <li>Take the key from the raw path. The normalized path would collapse {@code //} and {@code ..}, which are valid
 *       in keys.
 *   <li>Refuse an invalid request before its body is read.
 *   <li>Read the body within its limit, and pass the request to {@link Writes} or {@link Reads}.
 * </ol>
 */
@Singleton
public class KvRoute {
    private static final Logger LOG = Logger.getLogger(KvRoute.class);
    private static final CallPath PATH = CallPath.of(HttpCall.GET_KEY);
    static final String PREFIX = PATH.prefix();
    private static final CallPath TTL_PATH = CallPath.of(HttpCall.RENEW_TTL);
    private static final Set<String> PUT_PARAMETERS = Set.of("ttl", "lease", KeyedWrites.REPLAY);
    private static final Set<String> DELETE_PARAMETERS = Set.of(KeyedWrites.REPLAY);
    private static final Set<String> RENEW_PARAMETERS = Set.of("ttl", KeyedWrites.REPLAY);

    private final Vertx vertx;
    private final KeyScopes scopes;
    private final Reads reads;
    private final Writes writes;
    private final BodyReader bodies;
    private final Feed feed;
    private final KeyspaceWatches watches;
    private final ConnectionDrain connectionDrain;
    private final AccessRoute access;
    private final RequestDeadlines deadlines;
    private final KeyedWrites keyed;

    @Inject
    KvRoute(
            Vertx vertx,
            KeyScopes scopes,
            Reads reads,
            Writes writes,
            Bodies bodies,
            Feed feed,
            KeyspaceWatches watches,
            ConnectionDrain connectionDrain,
            AccessRoute access,
            RequestDeadlines deadlines,
            KeyedWrites keyed) {
        this.keyed = keyed;
        this.connectionDrain = connectionDrain;
        this.access = access;
        this.deadlines = deadlines;
        this.vertx = vertx;
        this.scopes = scopes;
        this.reads = reads;
        this.writes = writes;
        this.bodies = bodies.values();
        this.feed = feed;
        this.watches = watches;
    }

    void register(@Observes Router router) {
        router.route().order(Admission.ORDER + 1).handler(this::handle);
    }

    private void handle(RoutingContext routing) {
        HttpServerRequest request = routing.request();
        if (connectionDrain.isDraining()) {
            request.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
        }
        Optional<KeyspacePath> named = KeyspacePath.of(request.path());
        String path = named.isEmpty() ? request.path() : named.get().plain();
        if (path == null || !(PATH.matches(path) || TTL_PATH.matches(path))) {
            routing.next();
            return;
        }
        try {
            dispatch(request, named, path);
        } catch (ApiException refused) {
            bodies.refuse(request, problem -> ProblemAnswer.send(request, problem), refused);
        } catch (RuntimeException bug) {
            LOG.errorf(bug, "%s %s", request.method(), path);
            bodies.refuse(
                    request,
                    problem -> ProblemAnswer.send(request, problem),
                    new ApiException(ErrorCode.INTERNAL, "the request failed; see the log of the store"));
        }
    }

    private void dispatch(HttpServerRequest request, Optional<KeyspacePath> named, String path) {
        HttpMethod method = request.method();
        boolean read = method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD);
        CallPath called = PATH.matches(path) ? PATH : TTL_PATH;
        RouteSupport.checkMethod(request, called, PATH.matches(path) ? "a key" : "a ttl");
        String key = key(path, called.prefix());
        scopes.enter(request, named, scope -> serve(request, scope, key, read));
    }

    private void serve(HttpServerRequest request, KeyScope scope, String key, boolean read) {
        int shards = scope.shards();
        Context context = vertx.getOrCreateContext();
        PendingRequest exchange =
                new PendingRequest(request, context, scope.keyspace(), key, ShardHash.shardOf(key, shards));
        if (!read) {
            exchange.fence().ifPresent(fence -> Fences.check(fence, exchange.shard(), shards));
        }
        Conditions conditions = Conditions.of(request);
        if (read) {
            ReadOptions options = ReadOptions.parse(request.query(), conditions);
            deadlines.add(exchange, System.nanoTime());
            if (options.waitMs() > 0 && !exchange.isForwarded()) {
                wait(exchange, scope, context, options);
            } else {
                reads.read(exchange, options);
            }
        } else if (!conditions.areSimple() && exchange.idempotencyKey().isPresent()) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "with an Idempotency-Key a write takes one condition: If-Match with one ETag or *, or If-None-Match: *");
        } else if (request.method().equals(HttpMethod.PUT)) {
            put(exchange, scope, conditions.precondition());
        } else if (request.method().equals(HttpMethod.POST)) {
            renew(exchange, scope, conditions.precondition());
        } else {
            delete(exchange, scope, conditions.precondition());
        }
    }

    private void wait(PendingRequest exchange, KeyScope scope, Context context, ReadOptions options) {
        WaitingRead.Changes changes = scope.keyspace().isKeyTable()
                ? (ready, changed, ended) -> feed.listen(exchange.key(), false, context, ready, changed)::close
                : (ready, changed, ended) -> watches.listen(
                        scope.keyspace(),
                        scope.backend().orElseThrow(),
                        exchange.key(),
                        context,
                        ready,
                        changed,
                        ended);
        WaitingRead.start(vertx, changes, exchange, options, first -> reads.read(first, options), next -> {
            deadlines.add(next, System.nanoTime());
            // The client's bearer token may have been revoked while the long poll waited.
            access.refusalNow(next.request(), next.request().path())
                    .ifPresentOrElse(next::fail, () -> reads.read(next, options));
        });
    }

    private void put(PendingRequest exchange, KeyScope scope, Precondition precondition) {
        HttpServerRequest request = exchange.request();
        QueryString query = QueryString.parse(request.query(), PUT_PARAMETERS);
        long ttlMs = query.durationMs("ttl", Limits.TTL_MS_MIN, Limits.TTL_MS_MAX, 0);
        String given = request.getHeader(HttpHeaders.CONTENT_TYPE);
        String contentType = given == null ? ContentTypes.DEFAULT : given;
        // Validate the put with an empty value first, so that an invalid request is refused before its body is read.
        KvCommand.Put empty = new KvCommand.Put(exchange.key(), new byte[0], contentType, precondition, ttlMs);
        check(exchange, empty);
        Optional<LeasedPut> leased = query.get("lease").map(id -> LeasedPut.of(request, scope, id));
        if (leased.isPresent() && ttlMs != 0) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT, "a put takes a ttl or a lease, not both. Nothing was changed");
        }
        boolean isReplay = keyed.isReplay(request, query);
        bodies.read(
                request,
                value -> writes.write(
                        exchange,
                        new KvCommand.Put(empty.key(), value, contentType, precondition, ttlMs),
                        leased,
                        isReplay,
                        scope.author()),
                exchange::fail);
    }

    private void delete(PendingRequest exchange, KeyScope scope, Precondition precondition) {
        QueryString query = QueryString.parse(exchange.request().query(), DELETE_PARAMETERS);
        KvCommand delete = new KvCommand.Delete(exchange.key(), precondition);
        check(exchange, delete);
        writes.write(exchange, delete, Optional.empty(), keyed.isReplay(exchange.request(), query), scope.author());
    }

    private void renew(PendingRequest exchange, KeyScope scope, Precondition precondition) {
        QueryString query = QueryString.parse(exchange.request().query(), RENEW_PARAMETERS);
        long ttlMs = query.durationMs("ttl", Limits.TTL_MS_MIN, Limits.TTL_MS_MAX, 0);
        if (ttlMs == 0) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT, "a renewal needs the new ttl, such as ?ttl=30s. Nothing was changed");
        }
        KvCommand renew = new KvCommand.Renew(exchange.key(), precondition, ttlMs);
        check(exchange, renew);
        writes.write(exchange, renew, Optional.empty(), keyed.isReplay(exchange.request(), query), scope.author());
    }

    private void check(PendingRequest exchange, KvCommand command) {
        scopes.supported(new CommandCall(command, Optional.empty(), exchange.fence(), exchange.keyspace()));
    }

    /** Extracts and percent-decodes the key of a URL path. Throws an {@link ApiException} if the key is invalid. */
    static String key(String path) {
        return key(path, PREFIX);
    }

    private static String key(String path, String prefix) {
        // Reject an overlong key before decoding it: percent-encoding takes at most three characters per byte.
        if (path.length() - prefix.length() > 3 * Limits.KEY_BYTES_MAX) {
            throw new ApiException(ErrorCode.KEY_TOO_LONG, "the key has more than " + Limits.KEY_BYTES_MAX + " bytes");
        }
        String key = PercentDecoder.decode(path.substring(prefix.length()), false, "the key");
        Keys.check(key);
        return key;
    }
}
