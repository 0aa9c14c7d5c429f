package dev.ashlar.access.load;

import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Predicate;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.RoutingContext;

import dev.ashlar.access.call.CallPath;
import dev.ashlar.access.call.HttpCall.AdmissionClass;
import dev.ashlar.access.call.HttpCall.InKeyspace;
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
 * Refuses requests beyond the {@link ConcurrencyLimit} at once, with 429 and Retry-After: under overload every request
 * gets an answer, and those that are let in are served in time.
 *
 * <p>A connection has one request in flight at a time. Its {@link ConnectionMemory} knows the account and the end of that
 * request. On event loops.
 */
public final class Admission {
    /** Behind the access filter: whoever may not come in takes no place. */
    public static final int ORDER = AccessFilter.ORDER + 1;

    private static final long RETRY_AFTER_MS = 1_000;

    private final ConcurrencyLimits limits;
    private final Function<HttpServerRequest, OptionalInt> forwardedKeyspace;
    private final Budget budget;
    private final Predicate<HttpServerRequest> counts;
    private final String peerHeader;
    private final LongAdder refused = new LongAdder();

    /**
     * Lets everything pass until {@link #handle} is made a route.
     *
     * @param counts which requests are short and take a place; the others have bounds of their own
     * @param peerHeader marks a request of another process; from others it means nothing
     * @param forwardedKeyspace the existing keyspace that a message of another process is for
     */
    public Admission(
            ConcurrencyLimits limits,
            Budget budget,
            Predicate<HttpServerRequest> counts,
            String peerHeader,
            Function<HttpServerRequest, OptionalInt> forwardedKeyspace) {
        this.limits = limits;
        this.forwardedKeyspace = forwardedKeyspace;
        this.budget = budget;
        this.counts = counts;
        this.peerHeader = peerHeader;
    }

    /** Requests refused since the start. */
    public long refused() {
        return refused.sum();
    }

    /** The second route. */
    public void handle(RoutingContext routing) {
        HttpServerRequest request = routing.request();
        if (!(request.connection() instanceof ConnectionBase connection)) {
            routing.next();
            return;
        }
        ConnectionMemory memory = ConnectionMemory.of(connection.channel(), budget.defaultAccount());
        String path = Objects.requireNonNullElse(request.path(), "");
        // The access filter lets only peers use the internal routes.
        boolean ofPeer = path.startsWith("/internal/");
        OptionalInt keyspace = ofPeer ? forwardedKeyspace.apply(request) : OptionalInt.empty();
        Account peers = keyspace.isPresent() ? budget.peers(keyspace.getAsInt()) : budget.peers();
        ConcurrencyLimit limit = limits.of(keyspace.orElse(0));
        memory.begin(request.response(), ofPeer ? peers : budget.defaultAccount(), ofPeer);
        if (!counts.test(request)) {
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
        String plain = KeyspacePath.plain(path);
        CallPath call = CallPath.at(plain);
        return call.admission() == AdmissionClass.LARGE
                && (call.inKeyspace() != InKeyspace.REFUSED || plain.equals(path));
    }

    private void refuse(RoutingContext routing, ApiException problem) {
        refused.increment();
        AccessFilter.refuse(routing, problem);
    }
}
