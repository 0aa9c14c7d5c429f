package dev.ashlar.cli.bench;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import org.HdrHistogram.Histogram;

/** The latencies and errors of one run. Thread-safe. */
final class Counts {
    /** The error under which the table counts the requests that the Java client has lost, and may have retried. */
    static final String FAILED_ATTEMPT = "failed attempt";

    private static final long NANOS_MAX = Duration.ofHours(1).toNanos();

    private final Histogram latencies = new Histogram(1_000, NANOS_MAX, 3);
    private final Map<String, Long> errors = new TreeMap<>();
    private Optional<Failure> lastFailure = Optional.empty();

    synchronized void succeeded(long nanos) {
        latencies.recordValue(Math.min(nanos, NANOS_MAX));
    }

    synchronized void failed(Failure failure) {
        errors.merge(failure.kind(), 1L, Long::sum);
        lastFailure = Optional.of(failure);
    }

    synchronized void attemptFailed() {
        errors.merge(FAILED_ATTEMPT, 1L, Long::sum);
    }

    /** The latencies of the successful operations in nanoseconds, with their retries. */
    synchronized Histogram latencies() {
        return latencies.copy();
    }

    synchronized Map<String, Long> errors() {
        return new TreeMap<>(errors);
    }

    synchronized Optional<Failure> lastFailure() {
        return lastFailure;
    }
}
