package dev.ashlar.store.api;

import java.util.Optional;
import java.util.OptionalInt;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;

import dev.ashlar.access.load.Admission;
import dev.ashlar.common.admission.ConcurrencyLimit;
import dev.ashlar.common.admission.ConcurrencyLimits;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.config.StoreMemory;
import dev.ashlar.store.forward.KeyspaceHeader;
import dev.ashlar.store.keyspace.VisibleKeyspaces;
import dev.ashlar.store.replica.Replicas;

/** Admission control of this store: the concurrency limits that both ports share, and their metrics. */
@Singleton
public class StoreAdmission {
    private final Replicas replicas;
    private final ConcurrencyLimits limits;
    private final Admission http;

    @Inject
    StoreAdmission(StoreConfig config, StoreMemory memory, Replicas replicas) {
        this.replicas = replicas;
        this.limits = new ConcurrencyLimits(
                memory.budget(), config.concurrencyTargetMs() * 1_000_000, this::isDelayedByOthers);
        this.http = new Admission(
                limits, memory.budget(), AccessRoute::isShort, Headers.FORWARDED.toString(), this::forwardedKeyspace);
    }

    public ConcurrencyLimits limits() {
        return limits;
    }

    void register(Router router, MeterRegistry metrics) {
        ConcurrencyLimit limit = limits.of(Keyspaces.DEFAULT);
        router.route().order(Admission.ORDER).handler(http::handle);
        Gauge.builder("ashlar_concurrency_limit", limit, ConcurrencyLimit::limit)
                .description("Requests for keys that may be in flight at this moment")
                .register(metrics);
        Gauge.builder("ashlar_concurrency", limit, ConcurrencyLimit::inFlight)
                .description("Requests for keys that are in flight")
                .register(metrics);
        FunctionCounter.builder("ashlar_overload_refused", http, Admission::refused)
                .description("Requests refused since too many were in flight")
                .register(metrics);
    }

    private boolean isDelayedByOthers(int keyspace) {
        return keyspaces()
                .filter(all -> all.applyTimes().isDelayedByOthers(keyspace))
                .isPresent();
    }

    private OptionalInt forwardedKeyspace(HttpServerRequest request) {
        OptionalInt named = KeyspaceHeader.of(request.headers());
        return named.isPresent()
                        && keyspaces().flatMap(all -> all.get(named.getAsInt())).isPresent()
                ? named
                : OptionalInt.empty();
    }

    private Optional<VisibleKeyspaces> keyspaces() {
        return Optional.ofNullable(replicas.of(Replicas.KEYSPACES))
                .map(replica -> replica.kv().keyspaces());
    }
}
