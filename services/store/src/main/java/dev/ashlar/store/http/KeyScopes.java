package dev.ashlar.store.http;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;

import dev.ashlar.access.Access;
import dev.ashlar.access.call.CallPath;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.access.call.HttpCall.AdmissionClass;
import dev.ashlar.access.filter.AccessFilter;
import dev.ashlar.access.filter.KeyspacePath;
import dev.ashlar.access.load.ConnectionMemory;
import dev.ashlar.common.admission.Load;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.mvcc.EtcdException;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.api.Headers;
import dev.ashlar.store.api.KeyspaceDirectory;
import dev.ashlar.store.api.RouteSupport;
import dev.ashlar.store.api.ShortRequests;
import dev.ashlar.store.api.StoreStart;
import dev.ashlar.store.audit.Author;
import dev.ashlar.store.audit.ChangeAudit;
import dev.ashlar.store.forward.command.CommandCall;
import dev.ashlar.store.kv.command.KeyspaceRef;
import dev.ashlar.store.kv.command.KvCommand;
import dev.ashlar.store.membership.ClusterMap;

/**
 * Determines which keyspace a request addresses ({@link KeyScope}), after the access filter has run. For a path below
 * {@code /v1/keyspaces/{name}}:
 *
 * <ol>
 *   <li>Find the keyspace. In a cluster with one shard, {@code default} resolves to the same keys as {@code /v1/kv};
 *       with several shards, it has its own keys like any other keyspace.
 *   <li>Admit the request within the keyspace's rate limit, concurrency limit and memory budget, which also apply to
 *       clients of the etcd API.
 * </ol>
 *
 * <p>Whether a quota, a running restore or etcd's authentication forbids the request is checked later, where the
 * command is applied or the keys are read. Runs on event loops.
 */
@Singleton
public class KeyScopes {
    /**
     * Callback that implements an endpoint, called once the request's keyspace is resolved. An exception becomes an
     * error response.
     */
    public interface Handler {
        void handle(RoutingContext routing, KeyScope scope);
    }

    private final ClusterMap map;
    private final StoreStart start;
    private final KeyspaceDirectory directory;
    private final RouteSupport calls;
    private final Access access;
    private final ChangeAudit changes;

    @Inject
    KeyScopes(
            ClusterMap map,
            StoreStart start,
            KeyspaceDirectory directory,
            RouteSupport calls,
            Access access,
            ChangeAudit changes) {
        this.map = map;
        this.start = start;
        this.directory = directory;
        this.calls = calls;
        this.access = access;
        this.changes = changes;
    }

    /**
     * Registers the handler of an endpoint, both at the endpoint's own path and below {@code /v1/keyspaces/{name}}.
     * Requests with the path's other HTTP methods pass on to the next route.
     */
    public void on(Router router, HttpCall call, Handler handler) {
        CallPath path = CallPath.of(call);
        String route = path.route();
        List<String> own = call.methods();
        for (boolean isNamed : List.of(false, true)) {
            router.route(isNamed ? KeyspacePath.in(":name", route) : route)
                    .order(RouteSupport.ORDER)
                    .handler(routing -> {
                        HttpServerRequest request = routing.request();
                        calls.guarded(request, () -> {
                            if (own.contains(request.method().name())) {
                                Optional<KeyspacePath> named = isNamed
                                        ? Optional.of(KeyspacePath.of(routing.normalizedPath())
                                                .orElseThrow())
                                        : Optional.empty();
                                enter(request, named, scope -> handler.handle(routing, scope));
                            } else {
                                RouteSupport.checkMethod(request, path, route);
                                routing.next();
                            }
                        });
                    });
        }
    }

    /**
     * Looks up the keyspace named in the request's path, if any, applies its limits, and passes it to {@code route}.
     * The lookup may complete asynchronously. Throws or sends an error response if the request is refused.
     */
    void enter(HttpServerRequest request, Optional<KeyspacePath> named, Consumer<KeyScope> route) {
        enter(request, named, false, route);
    }

    /**
     * As {@link #enter(HttpServerRequest, Optional, Consumer)}.
     *
     * @param renewsLock whether the request renews a lock, and so is admitted like the keep-alive of a lease
     */
    public void enter(
            HttpServerRequest request, Optional<KeyspacePath> named, boolean renewsLock, Consumer<KeyScope> route) {
        int shards = calls.shards(map);
        if (named.isEmpty()) {
            route.accept(KeyScope.ofKeyTables(shards, changes.author(request, Keyspaces.DEFAULT_NAME)));
            return;
        }

        // While the keyspaces declared in the configuration are still being created, a missing keyspace gets a
        // retryable error. Call awaitsKeyspaces() before the lookup: otherwise creation could finish between the two,
        // and the client would get a permanent error for a keyspace that now exists.
        boolean mayBeCreated = start.awaitsKeyspaces();
        Author author = changes.author(request, named.get().keyspace());
        Future<KeyspaceDirectory.Entry> found = directory.find(named.get().keyspace());
        boolean waits = !found.isComplete();
        if (waits) {
            request.pause();
        }
        found.onComplete(result -> calls.guarded(request, () -> {
            if (waits) {
                // The request was paused during the keyspace lookup. Resuming it before it has a body handler loses no
                // bytes: Vert.x delivers them in a later task, after the route has set its handlers or paused the
                // request again.
                request.resume();
            }
            if (result.failed()) {
                if (!(result.cause() instanceof ApiException refused)) {
                    throw new IllegalStateException(result.cause());
                }
                throw mayBeCreated && refused.code() == ErrorCode.CONFLICT ? StoreStart.starting() : refused;
            }
            if (!request.response().closed()) {
                admit(request, named.get(), result.result().backend().load(), renewsLock);
                route.accept(scope(named.get().keyspace(), result.result(), shards, author));
            }
        }));
    }

    /** Throws, with the advice to finalize, if the cluster's data format does not have a call yet. */
    public CommandCall supported(CommandCall call) {
        if (!start.hasFormat(call.format())) {
            String feature = call.command() instanceof KvCommand.Renew
                    ? "the renewal of a ttl"
                    : call.fence().isPresent() ? "a fencing token in a keyspace" : "a ttl in a keyspace";
            start.requireFormat(call.format(), feature);
        }
        return call;
    }

    private KeyScope scope(String name, KeyspaceDirectory.Entry entry, int shards, Author author) {
        boolean isKeyTable = shards == 1 && entry.number() == Keyspaces.DEFAULT;
        return new KeyScope(
                name,
                isKeyTable ? KeyspaceRef.KEY_TABLE : reference(entry.number()),
                1,
                Optional.of(entry.backend()),
                author);
    }

    /**
     * Returns the {@link KeyspaceRef} that directs a read or write to the keyspace with this numeric ID; not for the
     * keys of {@code /v1/kv}. Call this only after the request's bearer token was accepted. If the store requires
     * tokens, the reference marks the request as authorized, so it is served even by a keyspace that otherwise demands
     * a user and password ({@code etcdctl auth enable}).
     */
    public KeyspaceRef reference(int number) {
        return new KeyspaceRef(number, access.isOn());
    }

    private static void admit(HttpServerRequest request, KeyspacePath path, Load load, boolean renewsLock) {
        ConnectionMemory memory = ConnectionMemory.of(request);
        memory.chargeTo(load.account());
        if (isForwardedRead(request, path)) {
            return; // The forwarding store has already admitted this read.
        }
        if (renewsLock) {
            try {
                memory.atEnd(load.keepAlive());
            } catch (EtcdException beyondLimit) {
                throw overloaded(path.keyspace());
            }
            return;
        }
        AdmissionClass admission = CallPath.nearest(path.plain()).admission();
        if (admission == AdmissionClass.RENEWAL) {
            return;
        }
        boolean isShort = ShortRequests.isShort(
                admission, request.method(), request.query(), request.getHeader(HttpHeaders.CONTENT_TYPE));
        Optional<Runnable> end = isShort ? load.tryHttpRequest(memory::latencyNanos) : load.tryHttpStream();
        memory.atEnd(end.orElseThrow(() -> overloaded(path.keyspace())));
    }

    private static boolean isForwardedRead(HttpServerRequest request, KeyspacePath path) {
        return request.headers().contains(Headers.FORWARDED)
                && AccessFilter.isPeer(request)
                && path.plain().startsWith(KvRoute.PREFIX)
                && (request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD));
    }

    static ApiException overloaded(String keyspace) {
        return new ApiException(
                ErrorCode.TOO_MANY_REQUESTS,
                "the keyspace '" + keyspace
                        + "' is beyond its rate limit or its share of this store. Nothing was changed",
                1_000);
    }
}
