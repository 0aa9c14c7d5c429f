package dev.ashlar.store.http;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;

import dev.ashlar.access.filter.AccessFilter;

/**
 * Requests by kind and outcome, and how long they took until their answer began. Each counts once, at the store that
 * the client asked; what the access filter or the admission refuses has counters of its own. All meters are made at the start;
 * recording takes no lock.
 */
@Singleton
public class RequestMetrics {
    /** Kinds of request. */
    enum Kind {
        GET,
        PUT,
        DELETE,
        SCAN,
        DELETE_RANGE,
        TXN,
        BATCH,
        LOCK,
        WATCH,
        OTHER;

        static Kind of(HttpMethod method, String path) {
            boolean read = method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD);
            if (path.startsWith("/v1/kv/")) {
                return read
                        ? GET
                        : method.equals(HttpMethod.PUT) ? PUT : method.equals(HttpMethod.DELETE) ? DELETE : OTHER;
            }
            return switch (path) {
                case "/v1/kv" -> read ? SCAN : method.equals(HttpMethod.DELETE) ? DELETE_RANGE : OTHER;
                case "/v1/txn" -> TXN;
                case "/v1/batch" -> BATCH;
                case "/v1/watch" -> WATCH;
                default -> path.startsWith("/v1/locks") ? LOCK : OTHER;
            };
        }
    }

    /** Outcomes, by what a client does next. */
    enum Outcome {
        OK,
        NOT_FOUND,
        PRECONDITION,
        REFUSED,
        THROTTLED,
        UNAVAILABLE,
        UNKNOWN,
        ERROR;

        static Outcome of(int status) {
            return switch (status) {
                case 404 -> NOT_FOUND;
                case 412 -> PRECONDITION;
                case 429 -> THROTTLED;
                case 503 -> UNAVAILABLE;
                case 504 -> UNKNOWN;
                default -> status < 400 ? OK : status < 500 ? REFUSED : ERROR;
            };
        }
    }

    private static final Duration[] BUCKETS = {
        Duration.ofMillis(1),
        Duration.ofMillis(2),
        Duration.ofMillis(5),
        Duration.ofMillis(10),
        Duration.ofMillis(25),
        Duration.ofMillis(50),
        Duration.ofMillis(100),
        Duration.ofMillis(250),
        Duration.ofMillis(500),
        Duration.ofSeconds(1),
        Duration.ofSeconds(5),
        Duration.ofSeconds(10)
    };

    private final Map<Kind, Map<Outcome, Counter>> requests = new EnumMap<>(Kind.class);
    private final Map<Kind, Timer> latencies = new EnumMap<>(Kind.class);
    private final RecentLoad recent;

    @Inject
    RequestMetrics(MeterRegistry registry, RecentLoad recent) {
        this.recent = recent;
        for (Kind kind : Kind.values()) {
            Map<Outcome, Counter> counters = new EnumMap<>(Outcome.class);
            for (Outcome outcome : Outcome.values()) {
                counters.put(
                        outcome,
                        Counter.builder("ashlar_requests")
                                .description("Requests answered, by kind and outcome")
                                .tag("kind", kind.name().toLowerCase(java.util.Locale.ROOT))
                                .tag("outcome", outcome.name().toLowerCase(java.util.Locale.ROOT))
                                .register(registry));
            }
            requests.put(kind, counters);
            latencies.put(
                    kind,
                    Timer.builder("ashlar_request_latency")
                            .description("From the request line to the beginning of the answer")
                            .tag("kind", kind.name().toLowerCase(java.util.Locale.ROOT))
                            .serviceLevelObjectives(BUCKETS)
                            .register(registry));
        }
    }

    /** Counts a request when its answer begins, unless another store sent it and counts it. On its event loop. */
    void follow(RoutingContext routing, String path) {
        HttpServerRequest request = routing.request();
        if (path.startsWith("/internal/")
                || (request.headers().contains(Headers.FORWARDED) && AccessFilter.isPeer(request))) {
            return;
        }
        long startNanos = System.nanoTime();
        Kind kind = Kind.of(request.method(), path);
        // Whoever waits for a change or a lock is not answered slowly.
        boolean waits =
                kind == Kind.LOCK || (request.query() != null && request.query().contains("wait="));
        routing.addHeadersEndHandler(head -> answered(
                kind,
                request.response().getStatusCode(),
                System.nanoTime() - startNanos,
                kind != Kind.OTHER && kind != Kind.WATCH && !waits));
    }

    /** @param isShort whether the request is meant to end soon, so that its time tells how the store is */
    void answered(Kind kind, int status, long nanos, boolean isShort) {
        if (isShort) {
            recent.add(kind == Kind.GET || kind == Kind.SCAN, status >= 500, nanos);
        }
        requests.get(kind).get(Outcome.of(status)).increment();
        latencies.get(kind).record(nanos, java.util.concurrent.TimeUnit.NANOSECONDS);
    }
}
