package dev.ashlar.store.api;

import java.lang.management.ManagementFactory;

import com.sun.management.ThreadMXBean;
import io.micrometer.prometheus.PrometheusConfig;
import io.micrometer.prometheus.PrometheusMeterRegistry;
import org.junit.jupiter.api.Test;

import dev.ashlar.access.call.Kind;
import dev.ashlar.common.cluster.StoreLoad;
import dev.ashlar.store.api.RequestMetrics.MethodMeters;
import dev.ashlar.store.api.RequestMetrics.Outcome;

import static org.assertj.core.api.Assertions.assertThat;

@SuppressWarnings("deprecation") // Quarkus uses this registry.
class RequestMetricsTest {
    private static final long MS = 1_000_000;

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final RecentLoad recent = new RecentLoad();
    private final RequestMetrics metrics = new RequestMetrics(registry, recent);

    @Test
    void bothApisAreInTheReleasedSeriesWithTheReleasedLabels() {
        metrics.recordHttp(Kind.PUT, 200, MS, true);
        metrics.of("etcd", "Put", Kind.PUT).record(Outcome.UNAVAILABLE, 3_000 * MS, true);

        String http = "api=\"http\",kind=\"put\",method=\"put\",outcome=\"ok\",";
        String etcd = "api=\"etcd\",kind=\"put\",method=\"Put\",outcome=\"unavailable\",";
        assertThat(registry.scrape())
                .contains(
                        "ashlar_requests_total{" + http + "} 1.0",
                        "ashlar_requests_total{" + etcd + "} 1.0",
                        "ashlar_requests_total{api=\"http\",kind=\"txn\",method=\"txn\",outcome=\"error\",} 0.0",
                        "ashlar_request_latency_seconds_bucket{" + http + "le=\"0.001\",} 1.0",
                        "ashlar_request_latency_seconds_bucket{" + etcd + "le=\"1.0\",} 0.0",
                        "ashlar_request_latency_seconds_bucket{" + etcd + "le=\"5.0\",} 1.0");
    }

    @Test
    void bothApisAreInTheLoadOfTheDashboard() {
        recent.at(0);

        metrics.recordHttp(Kind.GET, 200, MS, true);
        metrics.of("etcd", "Put", Kind.PUT).record(Outcome.UNAVAILABLE, 3_000 * MS, true);
        metrics.of("etcd", "Lock", Kind.LOCK).record(Outcome.OK, 50_000 * MS, false);

        assertThat(recent.at(1_000 * MS)).isEqualTo(new StoreLoad(1, 1, 1, 5_000, 2, 1, 3_001));
    }

    @Test
    void recordingAllocatesNothing() {
        int requests = 100_000;
        MethodMeters put = metrics.of("etcd", "Put", Kind.PUT);
        put.record(Outcome.OK, MS, true);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < requests; i++) {
            put.record(Outcome.OK, i, true);
            metrics.recordHttp(Kind.GET, 200, i, true);
        }

        // One object for each request would be 16 bytes or more; the rest is for classes that are loaded.
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(4L * requests);
    }
}
