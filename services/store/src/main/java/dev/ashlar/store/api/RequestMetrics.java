package dev.ashlar.store.api;

import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.LongStream;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;

import dev.ashlar.access.call.Kind;

/**
 * Request counters and latency histograms for the HTTP and etcd APIs, labelled by API, method and outcome. Each request
 * counts once, at the store that the client called. Recording takes no lock, and allocates only for the first request
 * of a time series. Thread-safe.
 */
@Singleton
public class RequestMetrics {
    /** Values of the label {@code outcome}. Statuses to which a client reacts in the same way share a value. */
    public enum Outcome {
        OK,
        NOT_FOUND,
        PRECONDITION,
        REFUSED,
        THROTTLED,
        UNAVAILABLE,
        UNKNOWN,
        ERROR,
        CANCELED;

        /** Maps an HTTP status code to a value of the metric label {@code outcome}. */
        public static Outcome of(int status) {
            return switch (status) {
                case 404 -> NOT_FOUND;
                case 412 -> PRECONDITION;
                case 429 -> THROTTLED;
                case 503 -> UNAVAILABLE;
                case 504 -> UNKNOWN;
                default -> status < 400 ? OK : status < 500 ? REFUSED : ERROR;
            };
        }

        /**
         * Whether the outcome is the cluster's fault. The alert {@code AshlarRequestsFail} counts the same outcomes.
         */
        public boolean isFailure() {
            return this == UNAVAILABLE || this == UNKNOWN || this == ERROR;
        }

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final int OUTCOMES = Outcome.values().length;
    private static final Duration[] BUCKETS = LongStream.of(1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 5_000, 10_000)
            .mapToObj(Duration::ofMillis)
            .toArray(Duration[]::new);

    private final MeterRegistry registry;
    private final RecentLoad recent;
    private final MethodMeters[] http;

    @Inject
    public RequestMetrics(MeterRegistry registry, RecentLoad recent) {
        this.registry = registry;
        this.recent = recent;
        this.http = Arrays.stream(Kind.values())
                .map(kind ->
                        of("http", kind.name().toLowerCase(Locale.ROOT), kind).startAtZero())
                .toArray(MethodMeters[]::new);
    }

    /**
     * Creates the request counters and latency timers of one API method. The caller keeps the result, so that recording
     * a request needs no registry lookup.
     */
    public MethodMeters of(String api, String method, Kind kind) {
        return new MethodMeters(
                Tags.of("api", api, "method", method, "kind", kind.name().toLowerCase(Locale.ROOT)), kind);
    }

    /**
     * Records a request of the HTTP API when its response begins.
     *
     * @param countsAsLoad whether the request is part of the {@link RecentLoad} that the dashboard shows
     */
    public void recordHttp(Kind kind, int status, long nanos, boolean countsAsLoad) {
        http[kind.ordinal()].record(Outcome.of(status), nanos, countsAsLoad);
    }

    /**
     * The request counters and latency timers of one API method, one of each per outcome. They are registered on first
     * use, since most outcomes never occur.
     */
    public final class MethodMeters {
        private final Tags tags;
        private final boolean reads;
        private final AtomicReferenceArray<Counter> counters = new AtomicReferenceArray<>(OUTCOMES);
        private final AtomicReferenceArray<Timer> timers = new AtomicReferenceArray<>(OUTCOMES);

        private MethodMeters(Tags tags, Kind kind) {
            this.tags = tags;
            this.reads = kind == Kind.GET || kind == Kind.SCAN;
        }

        /**
         * Registers the counters of all outcomes with the value 0. Otherwise Prometheus's {@code rate()} would miss the
         * first requests of each series, for lack of an earlier sample.
         */
        public MethodMeters startAtZero() {
            Arrays.stream(Outcome.values()).forEach(this::counter);
            timer(Outcome.OK);
            return this;
        }

        /** Records a request and its latency. */
        public void record(Outcome outcome, long nanos, boolean countsAsLoad) {
            count(outcome);
            timer(outcome).record(nanos, TimeUnit.NANOSECONDS);
            if (countsAsLoad) {
                recent.add(reads, outcome.isFailure(), nanos);
            }
        }

        /** Counts a request without recording a latency. Used for streams, whose duration is not a latency. */
        public void count(Outcome outcome) {
            counter(outcome).increment();
        }

        private Counter counter(Outcome outcome) {
            Counter counter = counters.get(outcome.ordinal());
            if (counter == null) {
                // No lock is needed: the registry gives racing threads the same meter.
                counter = Counter.builder("ashlar_requests")
                        .description("Requests of clients of both APIs")
                        .tags(tags.and("outcome", outcome.label()))
                        .register(registry);
                counters.set(outcome.ordinal(), counter);
            }
            return counter;
        }

        private Timer timer(Outcome outcome) {
            Timer timer = timers.get(outcome.ordinal());
            if (timer == null) {
                timer = Timer.builder("ashlar_request_latency")
                        .description("Time from the arrival of a request to the beginning of its response")
                        .tags(tags.and("outcome", outcome.label()))
                        .serviceLevelObjectives(BUCKETS)
                        .register(registry);
                timers.set(outcome.ordinal(), timer);
            }
            return timer;
        }
    }
}
