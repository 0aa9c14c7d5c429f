package dev.ashlar.coordinator.dashboard;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;

import dev.ashlar.access.Access;
import dev.ashlar.access.call.CallPath;
import dev.ashlar.access.call.HttpCall;
import dev.ashlar.access.filter.AccessFilter;
import dev.ashlar.access.filter.KeyspacePath;
import dev.ashlar.common.Limits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.coordinator.boot.CoordinatorNode;
import dev.ashlar.coordinator.relay.Relay;

/**
 * Proxy for keys, batches, locks and keyspaces, for the dashboard: passes requests to a registered store that is up, and returns
 * the store's answer unchanged. So the page needs no address but its own.
 *
 * <ol>
 *   <li>The store gets the caller's own token and decides what it permits. It never gets the token of this process,
 *       which permits more.
 *   <li>Bodies are streamed. {@link #CONNECTIONS_MAX} limits the concurrent requests, since coordinators have other
 *       work.
 *   <li>A value is arbitrary user data, and here it has the origin of the dashboard. A browser that is led to its
 *       address must not run it: see {@link #VALUE_POLICY}.
 * </ol>
 */
@Singleton
public class KeysRoute {
    /** Maximum number of connections to each store. */
    private static final int CONNECTIONS_MAX = 8;

    private static final int WAITING_MAX = 64;

    /** Timeout without a byte in either direction. A store answers a write within 10 s. */
    private static final int IDLE_TIMEOUT_S = 30;

    /** A store that takes longer to begin a response is asked last. A hanging store counts as up for 10 s. */
    private static final long SLOW_MS = 2_000;

    private static final long SLOW_REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Maximum size of a batch, in bytes. A store has no such limit: larger imports go there. */
    static final int BATCH_BYTES_MAX = 16 << 20;

    private static final String BATCH = HttpCall.RELAY_BATCH.path();

    private static final List<CallPath> RELAYED = HttpCall.ofCoordinators().stream()
            .filter(call -> call.response() == HttpCall.Response.RELAYED)
            .map(CallPath::of)
            .toList();

    private static final String VALUE_POLICY = "default-src 'none'; sandbox; frame-ancestors 'none'";

    private static final List<CharSequence> REQUEST_HEADERS = List.of(
            HttpHeaders.AUTHORIZATION,
            HttpHeaders.ACCEPT,
            HttpHeaders.CONTENT_TYPE,
            HttpHeaders.CONTENT_LENGTH,
            HttpHeaders.CONTENT_ENCODING,
            HttpHeaders.CONTENT_RANGE,
            HttpHeaders.IF_MATCH,
            HttpHeaders.IF_NONE_MATCH,
            "Idempotency-Key",
            "Ashlar-Fencing",
            "Ashlar-Force",
            "Ashlar-Lease");
    private static final List<CharSequence> RESPONSE_HEADERS = List.of(
            HttpHeaders.CONTENT_TYPE,
            HttpHeaders.CONTENT_LENGTH,
            HttpHeaders.ETAG,
            HttpHeaders.RETRY_AFTER,
            HttpHeaders.VARY,
            "WWW-Authenticate",
            "Ashlar-Consistency",
            "Ashlar-Expires-In-Ms",
            "Ashlar-Lease",
            "Ashlar-Revision",
            "Ashlar-Served-By",
            "Ashlar-Shard");

    private final Supplier<List<String>> stores;
    private final Vertx vertx;
    private final Relay relay;
    /** By address, when a store last failed to begin a response within {@link #SLOW_MS}, by the monotonic clock. */
    private final Map<String, Long> slowAtNanos = new ConcurrentHashMap<>();

    @Inject
    KeysRoute(CoordinatorNode node, Vertx vertx, Access access) {
        this(node::storeAddresses, vertx, access);
    }

    /**
     * Creates the route for a list of stores.
     *
     * @param stores the addresses of the stores that may be asked, best first
     */
    KeysRoute(Supplier<List<String>> stores, Vertx vertx, Access access) {
        this.stores = stores;
        this.vertx = vertx;
        this.relay = new Relay(
                "store",
                vertx,
                access,
                new HttpClientOptions()
                        .setIdleTimeout(IDLE_TIMEOUT_S)
                        .setMaxPoolSize(CONNECTIONS_MAX)
                        .setMaxWaitQueueSize(WAITING_MAX));
    }

    /**
     * Registers before every route that sees a normalized path: the access filter has checked the keys of the original
     * path.
     */
    void register(@Observes Router router) {
        router.route().order(AccessFilter.ORDER + 1).handler(this::handle);
    }

    private void handle(RoutingContext routing) {
        HttpServerRequest request = routing.request();
        // The store decides which of these calls a keyspace has.
        String path = KeyspacePath.plain(request.path());
        Optional<CallPath> call = RELAYED.stream()
                .filter(known -> path != null && known.matches(path))
                .findFirst();
        if (call.isEmpty()) {
            routing.next();
        } else if (!call.get().allows(request.method().name())) {
            request.response().putHeader(HttpHeaders.ALLOW, call.get().allowHeader());
            AccessFilter.refuse(
                    routing,
                    new ApiException(
                            ErrorCode.METHOD_NOT_ALLOWED,
                            request.method() + " is not supported for this path on a coordinator; ask a store"));
        } else {
            Optional<ApiException> refused = path.equals(BATCH) ? batchRefusal(request) : valueRefusal(request);
            if (refused.isPresent()) {
                AccessFilter.refuse(routing, refused.get());
                return;
            }
            forward(request);
        }
    }

    private static Optional<ApiException> valueRefusal(HttpServerRequest request) {
        return length(request) <= Limits.VALUE_BYTES_MAX
                ? Optional.empty()
                : Optional.of(new ApiException(
                        ErrorCode.VALUE_TOO_LARGE,
                        "the value has more than " + Limits.VALUE_BYTES_MAX + " bytes, which is the limit"));
    }

    /** A store reads a stream of any length, so the length must be known before the first byte is passed on. */
    private static Optional<ApiException> batchRefusal(HttpServerRequest request) {
        if (request.headers().contains(HttpHeaders.TRANSFER_ENCODING)) {
            return Optional.of(new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "a coordinator takes a batch only with a Content-Length. Nothing was written; send it to a store"));
        }
        return length(request) <= BATCH_BYTES_MAX
                ? Optional.empty()
                : Optional.of(
                        new ApiException(
                                ErrorCode.VALUE_TOO_LARGE,
                                "the batch has more than " + BATCH_BYTES_MAX
                                        + " bytes, which is the limit of a coordinator. Nothing was written; send it to a store"));
    }

    /** The length that the request declares, which the HTTP server has checked; 0 without a declaration. */
    private static long length(HttpServerRequest request) {
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        return length == null ? 0 : Long.parseLong(length);
    }

    private void forward(HttpServerRequest request) {
        List<String> addresses = slowOnesLast();
        long timer = vertx.setTimer(SLOW_MS, _ -> {
            if (!request.response().headWritten()) {
                addresses.stream().findFirst().ifPresent(address -> slowAtNanos.put(address, System.nanoTime()));
            }
        });
        Relay.Request onward = new Relay.Request(addresses, request.method(), request.uri(), headers -> {
            headers.remove(HttpHeaders.AUTHORIZATION);
            Relay.copy(REQUEST_HEADERS, request.headers(), headers);
        });
        relay.stream(request, onward, true, (from, to) -> {
            vertx.cancelTimer(timer);
            Relay.copy(RESPONSE_HEADERS, from, to);
            PageHeaders.set(to, VALUE_POLICY);
        });
    }

    private List<String> slowOnesLast() {
        long now = System.nanoTime();
        slowAtNanos.values().removeIf(at -> now - at > SLOW_REMEMBERED_NANOS);
        Map<String, Long> slow = Map.copyOf(slowAtNanos);
        return stores.get().stream()
                .sorted(Comparator.comparingLong(address -> slow.getOrDefault(address, Long.MIN_VALUE)))
                .toList();
    }
}
