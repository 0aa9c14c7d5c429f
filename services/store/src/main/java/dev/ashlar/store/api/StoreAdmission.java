package dev.ashlar.store.api;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;

import dev.ashlar.access.load.Admission;
import dev.ashlar.access.load.ConnectionGuard;
import dev.ashlar.common.admission.ConcurrencyLimit;
import dev.ashlar.common.admission.ConcurrencyLimits;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.etcd.proto.KeyspaceReport;
import dev.ashlar.etcd.proto.KeyspaceState;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.config.StoreConfig;
import dev.ashlar.store.config.StoreMemory;
import dev.ashlar.store.forward.KeyspaceHeader;
import dev.ashlar.store.keyspace.ApplyTimes;
import dev.ashlar.store.keyspace.VisibleKeyspaces;
import dev.ashlar.store.replica.Replicas;

/** Admission control of this store: the concurrency limits that the HTTP and etcd APIs share, and their metrics. */
@Singleton
public class StoreAdmission {
    private final Supplier<Optional<VisibleKeyspaces>> local;
    private final ConcurrencyLimits limits;
    private final Admission http;

    /**
     * Maps a keyspace's ID to the total nanoseconds that the leader spent applying that keyspace's Raft commands in the
     * last minute. Shows whether one keyspace delays the others.
     */
    private volatile Map<Integer, Long> leaderApplyNanos = Map.of();

    @Inject
    StoreAdmission(StoreConfig config, StoreMemory memory, Replicas replicas) {
        this(memory.budget(), config.concurrencyTargetMs() * 1_000_000, () -> Optional.ofNullable(
                        replicas.of(Replicas.KEYSPACES))
                .map(replica -> replica.kv().keyspaces()));
        ConnectionGuard.countIn(memory.budget());
    }

    /**
     * Creates the store's admission control.
     *
     * @param local reads from this store's replica of shard 0, where the data of all keyspaces lives; empty without
     *     such a replica. It tells which keyspaces exist, and how long their recent commands took to apply, which shows
     *     whether one keyspace delays others
     */
    StoreAdmission(Budget budget, long targetNanos, Supplier<Optional<VisibleKeyspaces>> local) {
        this.local = local;
        this.limits = new ConcurrencyLimits(budget, targetNanos, this::isDelayedByOthers);
        this.http = new Admission(
                limits,
                budget,
                ShortRequests::isShortWithoutKeyspace,
                Headers.FORWARDED.toString(),
                this::forwardedKeyspace);
    }

    /**
     * Saves how long the leader of shard 0 spent applying each keyspace's commands in the last minute, which shows
     * whether one keyspace delays others. All keyspaces live in shard 0, so a store with a replica of that shard uses
     * its own measurements instead.
     *
     * @param report the state of all keyspaces, as this store received it from that leader
     */
    public void reported(KeyspaceReport report) {
        leaderApplyNanos = report.getKeyspacesList().stream()
                .collect(Collectors.toMap(KeyspaceState::getNumber, KeyspaceState::getApplyNanos));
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
        return local.get()
                .map(all -> all.applyTimes().isDelayedByOthers(keyspace))
                .orElseGet(() -> ApplyTimes.isDelayedByOthers(keyspace, leaderApplyNanos));
    }

    private OptionalInt forwardedKeyspace(HttpServerRequest request) {
        OptionalInt named = KeyspaceHeader.of(request.headers());
        return named.isPresent()
                        && local.get().flatMap(all -> all.get(named.getAsInt())).isPresent()
                ? named
                : OptionalInt.empty();
    }
}
