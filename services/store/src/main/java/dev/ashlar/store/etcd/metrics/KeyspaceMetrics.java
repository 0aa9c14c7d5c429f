package dev.ashlar.store.etcd.metrics;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.vertx.core.Vertx;

import dev.ashlar.etcd.proto.KeyspaceEntry;
import dev.ashlar.mvcc.Keyspaces;
import dev.ashlar.store.api.RecentLoad;
import dev.ashlar.store.etcd.adapter.EtcdBackend;
import dev.ashlar.store.etcd.adapter.EtcdBackends;
import dev.ashlar.store.etcd.admin.FullKeyspaces;
import dev.ashlar.store.etcd.local.LocalKeyspaces;
import dev.ashlar.store.keyspace.ApplyTimes;
import dev.ashlar.store.keyspace.VisibleKeyspaces;
import dev.ashlar.store.keyspace.VisibleKeyspaces.Seen;
import dev.ashlar.store.kv.row.KeyCounts;
import dev.ashlar.store.replica.IntegrityLoop;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * Metrics of keyspaces. There may be thousands of them, so only the {@value #SHOWN_MAX} largest ones have series for what
 * they hold, and only the {@value #SHOWN_MAX} busiest ones for their apply time and their clients at this store.
 */
@Singleton
public class KeyspaceMetrics {
    private static final int SHOWN_MAX = 100;
    private static final long RENEW_EVERY_MS = 5_000;

    private record Held(KeyspaceEntry entry, Seen seen) {}

    private record Used(EtcdBackend keyspace, long requests) {}

    private final Vertx vertx;
    private final MeterRegistry registry;
    private final LocalKeyspaces local;
    private final EtcdBackends backends;
    private final FullKeyspaces full;
    private final IntegrityLoop integrity;
    private final RecentLoad recent;
    private final KeyspaceRates rates = new KeyspaceRates();
    private final Map<EtcdBackend, List<Meter>> busiest = new HashMap<>();
    private final Map<KeyspaceEntry, List<Meter>> costliest = new HashMap<>();

    @Inject
    KeyspaceMetrics(
            Vertx vertx,
            MeterRegistry registry,
            LocalKeyspaces local,
            EtcdBackends backends,
            FullKeyspaces full,
            IntegrityLoop integrity,
            RecentLoad recent) {
        this.vertx = vertx;
        this.registry = registry;
        this.local = local;
        this.backends = backends;
        this.full = full;
        this.integrity = integrity;
        this.recent = recent;
    }

    public void start() {
        full.start();
        Gauge.builder(
                        "ashlar_keyspaces",
                        () -> keyspaces().map(all -> all.byName().size()).orElse(0))
                .description("Keyspaces of etcd's API")
                .register(registry);
        Gauge.builder("ashlar_keyspaces_full", full, FullKeyspaces::count)
                .description("Keyspaces that have used 95 % of their quota or more")
                .register(registry);
        MultiGauge revisions = gauge("ashlar_keyspace_revision", "Revision of the keyspace");
        MultiGauge sizes = gauge("ashlar_keyspace_bytes", "Size of all stored changes of the keyspace");
        MultiGauge quotas = gauge("ashlar_keyspace_quota_bytes", "Limit for the size of the keyspace; 0 for none");
        MultiGauge keys = gauge("ashlar_keyspace_keys", "Keys of the keyspace at the last comparison of replicas");
        MultiGauge restores = gauge("ashlar_restore_unfinished", "1 while a restore has closed the keyspace");
        vertx.setPeriodic(
                RENEW_EVERY_MS,
                timer -> vertx.executeBlocking(() -> {
                    List<MultiGauge.Row<?>> revision = new ArrayList<>();
                    List<MultiGauge.Row<?>> size = new ArrayList<>();
                    List<MultiGauge.Row<?>> quota = new ArrayList<>();
                    List<MultiGauge.Row<?>> key = new ArrayList<>();
                    Optional<KeyCounts> counts = integrity.keyCounts(Replicas.KEYSPACES);
                    for (Held keyspace : largest()) {
                        Tags tags = Tags.of("keyspace", keyspace.entry().getName());
                        revision.add(MultiGauge.Row.of(tags, keyspace.seen().revision()));
                        size.add(MultiGauge.Row.of(tags, keyspace.seen().bytes()));
                        quota.add(MultiGauge.Row.of(tags, keyspace.entry().getQuotaBytes()));
                        counts.ifPresent(counted -> key.add(MultiGauge.Row.of(
                                tags, counted.ofKeyspace(keyspace.entry().getNumber()))));
                    }
                    restores.register(
                            local.replica().map(KeyspaceMetrics::restores).orElse(List.of()), true);
                    revisions.register(revision, true);
                    sizes.register(size, true);
                    quotas.register(quota, true);
                    keys.register(key, true);

                    renewCostliest();
                    renewBusiest();
                    recent.setKeyspaces(rates.sinceLastCall(backends.loads()));
                    return null;
                }));
    }

    /** {@code default} always has a series, and also stands for the keys of {@code /v1/kv}. */
    private static List<MultiGauge.Row<?>> restores(Replica replica) {
        VisibleKeyspaces all = replica.kv().keyspaces();
        List<MultiGauge.Row<?>> rows = new ArrayList<>();
        all.byName().forEach((name, entry) -> {
            boolean isDefault = entry.getNumber() == Keyspaces.DEFAULT;
            boolean isUnfinished = all.get(entry.getNumber())
                    .filter(seen -> !seen.isBeingCopied())
                    .filter(seen -> seen.isBeingRestored()
                            || (isDefault && replica.kv().keyTable().isClosed()))
                    .isPresent();
            if (isDefault || (isUnfinished && rows.size() < SHOWN_MAX)) {
                rows.add(MultiGauge.Row.of(Tags.of("keyspace", name), isUnfinished ? 1 : 0));
            }
        });
        return rows;
    }

    private MultiGauge gauge(String name, String description) {
        return MultiGauge.builder(name).description(description).register(registry);
    }

    private Optional<VisibleKeyspaces> keyspaces() {
        return local.replica().map(replica -> replica.kv().keyspaces());
    }

    private List<Held> largest() {
        return keyspaces().stream()
                .flatMap(all -> all.byName().values().stream()
                        .flatMap(entry -> all.get(entry.getNumber()).stream().map(seen -> new Held(entry, seen))))
                .sorted(Comparator.comparing((Held keyspace) -> -keyspace.seen().bytes()))
                .limit(SHOWN_MAX)
                .toList();
    }

    private void renewBusiest() {
        Set<EtcdBackend> now = backends.used().stream()
                .map(keyspace -> new Used(keyspace, keyspace.load().begun()))
                .sorted(Comparator.comparing(used -> -used.requests()))
                .limit(SHOWN_MAX)
                .map(Used::keyspace)
                .collect(Collectors.toSet());
        renew(busiest, now, this::register);
    }

    private void renewCostliest() {
        Set<KeyspaceEntry> now = keyspaces().stream()
                .flatMap(all -> all.byName().values().stream()
                        .map(entry -> Map.entry(entry, all.applyTimes().recentNanos(entry.getNumber()))))
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(SHOWN_MAX)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        renew(costliest, now, this::registerApplyTime);
    }

    private <K> void renew(Map<K, List<Meter>> shown, Set<K> now, Function<K, List<Meter>> register) {
        shown.entrySet().removeIf(old -> {
            boolean gone = !now.contains(old.getKey());
            if (gone) {
                old.getValue().forEach(registry::remove);
            }
            return gone;
        });
        now.forEach(keyspace -> shown.computeIfAbsent(keyspace, register));
    }

    private List<Meter> registerApplyTime(KeyspaceEntry entry) {
        int number = entry.getNumber();
        return List.of(
                FunctionCounter.builder(
                                "ashlar_keyspace_apply_seconds",
                                this,
                                _ -> applied(times -> times.totalNanos(number)) / 1e9)
                        .description("Time spent applying the keyspace's writes")
                        .tag("keyspace", entry.getName())
                        .register(registry),
                FunctionCounter.builder(
                                "ashlar_keyspace_slow_entries", this, _ -> applied(times -> times.slowEntries(number)))
                        .description("Log entries that took 100 ms or more to apply")
                        .tag("keyspace", entry.getName())
                        .register(registry));
    }

    private long applied(Function<ApplyTimes, Long> count) {
        return keyspaces().map(VisibleKeyspaces::applyTimes).map(count).orElse(0L);
    }

    private List<Meter> register(EtcdBackend backend) {
        String name = backend.name();
        return List.of(
                FunctionCounter.builder("ashlar_keyspace_requests", backend, used -> used.load()
                                .begun())
                        .description("Requests and streams of clients of the keyspace at this store")
                        .tag("keyspace", name)
                        .register(registry),
                FunctionCounter.builder("ashlar_keyspace_refused", backend, used -> used.load()
                                .refused())
                        .description("Requests, streams and watches beyond a limit of the keyspace")
                        .tag("keyspace", name)
                        .register(registry),
                Gauge.builder("ashlar_keyspace_concurrency_limit", backend, used -> used.load()
                                .concurrency()
                                .limit())
                        .description("Adaptive limit on the keyspace's requests in flight")
                        .tag("keyspace", name)
                        .register(registry),
                Gauge.builder("ashlar_keyspace_watches", backend, used -> used.load()
                                .watches())
                        .description("Watches of the keyspace at this store")
                        .tag("keyspace", name)
                        .register(registry));
    }
}
