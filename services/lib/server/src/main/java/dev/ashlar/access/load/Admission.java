package dev.ashlar.access.load;

import java.util.OptionalInt;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;
import java.util.function.Function;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.RoutingContext;

import dev.ashlar.access.call.CallPath;
import dev.ashlar.access.call.HttpCall.AdmissionClass;
import dev.ashlar.access.filter.AccessFilter;
import dev.ashlar.access.filter.KeyspacePath;
import dev.ashlar.common.admission.ConcurrencyLimit;
import dev.ashlar.common.admission.ConcurrencyLimits;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Resource;

/**
 * Admission control: refuses requests beyond the {@link ConcurrencyLimit} at once, with 429 and Retry-After. Under
 * overload, every request thus gets a response, and admitted requests are served in time.
 *
 * <p>An admitted request counts towards the limit until the {@link ConnectionMemory} of its HTTP/1.1 connection reports
 * that it has ended. A connection has one request in flight at a time. This class also selects the share of the
 * process's memory budget ({@link Account}) that the request's body and response must fit into; clients and peers have
 * separate shares. Runs on event loops.
 */
public final class Admission {
    /**
     * Vert.x route order that places admission control after the access filter, so that unauthorized requests do not
     * count towards the concurrency limit.
     */
    public static final int ORDER = AccessFilter.ORDER + 1;

    private static final long RETRY_AFTER_MS = 1_000;

    private final ConcurrencyLimits limits;
    private final Function<HttpServerRequest, OptionalInt> forwardedKeyspace;
    private final Budget budget;
    private final BiPredicate<HttpServerRequest, String> counts;
    private final String peerHeader;
    private final LongAdder refused = new LongAdder();

    /**
     * Creates the admission control. The caller must register {@link #handle} as a route.
     *
     * @param limits the concurrency limits, one per keyspace
     * @param counts whether a request counts towards a concurrency limit, given its
     *     {@linkplain AccessFilter#path path}; long-running requests do not, and have their own limits
     * @param peerHeader the header with which a peer marks a client request that it forwards; such a request is
     *     admitted up to twice the limit. Ignored unless a peer sends it
     * @param forwardedKeyspace returns the keyspace that a peer's request targets, if that keyspace exists; it selects
     *     which concurrency limit and which share of the memory budget the request uses
     */
    public Admission(
            ConcurrencyLimits limits,
            Budget budget,
            BiPredicate<HttpServerRequest, String> counts,
            String peerHeader,
            Function<HttpServerRequest, OptionalInt> forwardedKeyspace) {
        this.limits = limits;
        this.forwardedKeyspace = forwardedKeyspace;
        this.budget = budget;
        this.counts = counts;
        this.peerHeader = peerHeader;
    }

    /** Number of requests that admission control has refused since the process started. */
    public long refused() {
        return refused.sum();
    }

    /** Admits a request and passes it to the next route, or responds with 429. */
    public void handle(RoutingContext routing) {
        HttpServerRequest request = routing.request();
        if (!(request.connection() instanceof ConnectionBase connection)) {
            routing.next();
            return;
        }
        ConnectionMemory memory = ConnectionMemory.of(connection.channel(), budget.defaultAccount());
        String path = AccessFilter.path(routing);
        // Requests for /internal/ come from peers, since the access filter has already refused clients on those paths.
        // Peers use shares of the memory budget separate from the clients', and get twice the concurrency limit.
        boolean ofPeer = path.startsWith("/internal/");
        OptionalInt keyspace = ofPeer ? forwardedKeyspace.apply(request) : OptionalInt.empty();
        Account peers = keyspace.isPresent() ? budget.peers(keyspace.getAsInt()) : budget.peers();
        ConcurrencyLimit limit = limits.of(keyspace.orElse(0));
        memory.begin(request.response(), ofPeer ? peers : budget.defaultAccount(), ofPeer);
        if (!counts.test(request, path)) {
            if (mayBeLarge(path) && !memory.account().hasRoom(Resource.RESPONSE_BYTES)) {
                refuse(routing, MemoryWait.refusal());
            } else {
                routing.next();
            }
        } else if (limit.tryBegin(ofPeer || (request.headers().contains(peerHeader) && AccessFilter.isPeer(request)))) {
            memory.atEnd(() -> limit.ended(memory.latencyNanos(), System.nanoTime()));
            routing.next();
        } else {
            refuse(
                    routing,
                    new ApiException(
                            ErrorCode.TOO_MANY_REQUESTS,
                            "more requests are in flight than this process can serve in time. Nothing was changed",
                            RETRY_AFTER_MS));
        }
    }

    private static boolean mayBeLarge(String path) {
        return CallPath.at(KeyspacePath.plain(path)).admission() == AdmissionClass.LARGE;
    }

    private void refuse(RoutingContext routing, ApiException problem) {
        refused.increment();
        AccessFilter.refuse(routing, problem);
    }
}
