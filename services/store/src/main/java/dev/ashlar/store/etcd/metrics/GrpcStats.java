package dev.ashlar.store.etcd.metrics;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiConsumer;

import dev.ashlar.common.metrics.PrometheusText;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.mvcc.EtcdError;

/**
 * Counts of the calls of one keyspace at this store, for the {@code grpc_server_*} series of its {@link EtcdMetricsPage}. They
 * are not in the store's registry, where thousands of keyspaces would multiply the series of every scrape. Thread-safe.
 */
final class GrpcStats {
    /** Names of gRPC's status codes by their numbers, as Go writes them. */
    private static final List<String> CODES = List.of(
            "OK",
            "Canceled",
            "Unknown",
            "InvalidArgument",
            "DeadlineExceeded",
            "NotFound",
            "AlreadyExists",
            "PermissionDenied",
            "ResourceExhausted",
            "FailedPrecondition",
            "Aborted",
            "OutOfRange",
            "Unimplemented",
            "Internal",
            "Unavailable",
            "DataLoss",
            "Unauthenticated");

    /** The default buckets of Prometheus' Go client, which etcd uses. */
    private static final long[] BUCKETS_MS = {5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000};

    private static final List<Method> METHODS = List.of(Method.values());

    private static final class Counts {
        final AtomicLong started = new AtomicLong();
        final AtomicLongArray byCode = new AtomicLongArray(CODES.size());
        final AtomicLongArray byBucket = new AtomicLongArray(BUCKETS_MS.length + 1);
        final AtomicLong micros = new AtomicLong();
    }

    /** Null for a method that nobody has called. */
    private final AtomicReferenceArray<Counts> byMethod = new AtomicReferenceArray<>(METHODS.size());

    static String codeName(int number) {
        return CODES.get(number);
    }

    static int codeNumber(Optional<EtcdError> error) {
        return error.isEmpty() ? 0 : error.get().code().number();
    }

    /** The name of a method without its service, such as {@code Put}. */
    static String methodName(Method method) {
        return method.grpcName().substring(method.grpcName().indexOf('/') + 1);
    }

    void began(Method method) {
        counts(method).started.incrementAndGet();
    }

    void ended(Method method, Optional<EtcdError> error, long nanos) {
        Counts counts = counts(method);
        int bucket = 0;
        while (bucket < BUCKETS_MS.length && nanos > BUCKETS_MS[bucket] * 1_000_000) {
            bucket++;
        }
        counts.byCode.incrementAndGet(codeNumber(error));
        counts.byBucket.incrementAndGet(bucket);
        counts.micros.addAndGet(nanos / 1_000);
    }

    private Counts counts(Method method) {
        if (byMethod.get(method.ordinal()) == null) {
            byMethod.compareAndSet(method.ordinal(), null, new Counts());
        }
        return byMethod.get(method.ordinal());
    }

    void writeTo(PrometheusText page) {
        page.family("grpc_server_started_total", "counter", "Calls that have begun, by gRPC or JSON");
        forEach((labels, counts) -> page.sample("", labels, counts.started.get()));
        page.family("grpc_server_handled_total", "counter", "Calls that have ended, by gRPC or JSON");
        forEach((labels, counts) -> {
            for (int code = 0; code < CODES.size(); code++) {
                page.sample("", "grpc_code=\"" + CODES.get(code) + "\"," + labels, counts.byCode.get(code));
            }
        });
        page.family("grpc_server_handling_seconds", "histogram", "Time from the beginning of a call to its end");
        forEach((labels, counts) -> {
            long calls = 0;
            for (int bucket = 0; bucket < BUCKETS_MS.length; bucket++) {
                calls += counts.byBucket.get(bucket);
                page.bucket(labels, BUCKETS_MS[bucket] / 1e3, calls);
            }
            page.totals(labels, calls + counts.byBucket.get(BUCKETS_MS.length), counts.micros.get() / 1e6);
        });
    }

    private void forEach(BiConsumer<String, Counts> write) {
        for (Method method : METHODS) {
            Counts counts = byMethod.get(method.ordinal());
            if (counts != null) {
                String service =
                        method.grpcName().substring(0, method.grpcName().indexOf('/'));
                String type = method.by() != Method.By.STREAM
                        ? "unary"
                        : method.takesMany() ? "bidi_stream" : "server_stream";
                write.accept(
                        "grpc_method=\"%s\",grpc_service=\"%s\",grpc_type=\"%s\""
                                .formatted(methodName(method), service, type),
                        counts);
            }
        }
    }
}
