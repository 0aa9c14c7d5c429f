package dev.ashlar.store.lifecycle;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.StartupEvent;

import dev.ashlar.access.Access;
import dev.ashlar.access.load.ConnectionGuard;
import dev.ashlar.access.tls.Certificates;
import dev.ashlar.common.cluster.Alarms;
import dev.ashlar.common.memory.ResidentMemory;
import dev.ashlar.raft.Pulse;
import dev.ashlar.store.replica.IntegrityLoop;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/**
 * Metrics of the store and of each replica. A timer renews the meters of the replicas every few seconds, since replicas
 * come and go.
 */
@Singleton
public class StoreGauges {
    private static final long RENEW_S = 5;

    private final Replicas replicas;
    private final MeterRegistry registry;
    private final IntegrityLoop integrity;
    /** The meters of the replicas that ran at the last renewal. */
    private final Map<Replica, List<Meter>> metersOfReplicas = new HashMap<>();

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("gauges").factory());

    @Inject
    StoreGauges(MeterRegistry registry, Replicas replicas, StoreNode node, IntegrityLoop integrity, Access access) {
        this.replicas = replicas;
        this.registry = registry;
        this.integrity = integrity;
        Gauge.builder("ashlar_build_info", () -> 1)
                .description("Always 1; the label has the version of this process")
                .tag("version", node.version())
                .register(registry);
        Gauge.builder("ashlar_resident_memory_bytes", ResidentMemory::bytes)
                .description("Resident set size of this process; NaN on other systems than Linux")
                .register(registry);
        certificate(registry, access, "tls.crt", Certificates::certificateExpiry);
        certificate(registry, access, "ca.crt", Certificates::caExpiry);
        Gauge.builder("ashlar_data_bytes", node, StoreNode::dataBytes)
                .description(
                        "Size of the data directory, with the space that the log has reserved; measured once a minute")
                .register(registry);
        Gauge.builder("ashlar_disk_capacity_bytes", node, StoreNode::diskCapacityBytes)
                .description("Size of the disk with the data")
                .register(registry);
        Gauge.builder("ashlar_disk_free_bytes", node, StoreNode::diskFreeBytes)
                .description("Free space of the disk with the data")
                .register(registry);
        Gauge.builder("ashlar_replicas_left_over", replicas, Replicas::leftovers)
                .description("Replicas on the disk that wait for the coordinators to confirm that they were removed")
                .register(registry);
        Gauge.builder("ashlar_alarm", replicas, all -> all.diskFull() ? 1 : 0)
                .description("1 while the alarm is raised")
                .tag("name", "disk_full")
                .register(registry);
        Gauge.builder("ashlar_alarm", replicas, all -> pulse(all, pulse -> pulse.diskSlow() ? 1 : 0))
                .description("1 while the alarm is raised")
                .tag("name", "disk_slow")
                .register(registry);
        Gauge.builder("ashlar_alarm", replicas, all -> pulse(all, pulse -> pulse.diskDegraded() ? 1 : 0))
                .description("1 while the alarm is raised")
                .tag("name", "disk_degraded")
                .register(registry);
        Gauge.builder("ashlar_alarm", replicas, all -> pulse(all, pulse -> pulse.linkSlow() ? 1 : 0))
                .description("1 while the alarm is raised")
                .tag("name", "link_slow")
                .register(registry);
        Gauge.builder("ashlar_log_sync_longest_seconds", replicas, all -> pulse(all, Pulse::longestSyncMs) / 1_000)
                .description("Longest sync of the log in the last minutes")
                .register(registry);
        Gauge.builder("ashlar_engine_pause_longest_seconds", replicas, all -> pulse(all, Pulse::longestTurnMs) / 1_000)
                .description("Longest time in the last minutes in which the engine heard no peer")
                .register(registry);
        FunctionCounter.builder("ashlar_engine_dropped_messages", replicas, all -> pulse(all, Pulse::droppedMessages))
                .description("Raft messages that a replica did not admit, such as late votes")
                .register(registry);
        FunctionCounter.builder("ashlar_engine_slow_turns", replicas, all -> pulse(all, Pulse::slowTurns))
                .description("Turns of the engine that took more than 100 ms")
                .register(registry);
        Gauge.builder("ashlar_alarm", replicas, all -> all.problems().isEmpty() ? 0 : 1)
                .description("1 while the alarm is raised")
                .tag("name", "replica_unusable")
                .register(registry);
        Gauge.builder("ashlar_alarm", replicas, all -> all.damaged().isEmpty() ? 0 : 1)
                .description("1 while the alarm is raised")
                .tag("name", "replica_damaged")
                .register(registry);
        Gauge.builder("ashlar_alarm", () -> ConnectionGuard.descriptorsLow() ? 1 : 0)
                .description("1 while the alarm is raised")
                .tag("name", Alarms.DESCRIPTORS_LOW)
                .register(registry);
    }

    private static double pulse(Replicas replicas, ToDoubleFunction<Pulse> value) {
        return replicas.pulse().map(value::applyAsDouble).orElse(0.0);
    }

    void start(@Observes StartupEvent started) {
        var unused = timer.scheduleWithFixedDelay(this::renew, RENEW_S, RENEW_S, TimeUnit.SECONDS);
    }

    @PreDestroy
    void stop() {
        timer.shutdownNow();
    }

    private void renew() {
        List<Replica> all = replicas.all();
        metersOfReplicas.entrySet().removeIf(old -> {
            boolean gone = !all.contains(old.getKey());
            if (gone) {
                old.getValue().forEach(registry::remove);
            }
            return gone;
        });
        all.forEach(replica -> metersOfReplicas.computeIfAbsent(replica, this::register));
    }

    private List<Meter> register(Replica replica) {
        return List.of(
                gauge(
                        replica,
                        "ashlar_shard_revision",
                        "Revision of the shard that readers of this replica see",
                        of -> of.kv().revision()),
                gauge(
                        replica,
                        "ashlar_shard_lag_entries",
                        "Committed entries that this replica has not applied",
                        Replica::lagEntries),
                gauge(replica, "ashlar_shard_leads", "1 when this replica leads its shard", of -> of.leads() ? 1 : 0),
                gauge(
                        replica,
                        "ashlar_shard_has_leader",
                        "1 when this replica knows a leader of its shard",
                        of -> of.leaderNode().isEmpty() ? 0 : 1),
                gauge(replica, "ashlar_shard_term", "Raft term of this replica", of -> of.group()
                        .status()
                        .term()),
                gauge(
                        replica,
                        "ashlar_shard_data_bytes",
                        "Size of the flushed files of this replica",
                        StoreGauges::fileBytes),
                gauge(
                        replica,
                        "ashlar_shard_keys",
                        "Keys of /v1/kv at the last comparison of replicas; NaN before the first",
                        of -> integrity
                                .keyCounts(of.shard())
                                .map(keys -> (double) keys.items())
                                .orElse(Double.NaN)),
                FunctionCounter.builder("ashlar_shard_leader_changes", replica, of -> of.group()
                                .leaderChanges())
                        .description("New leaders that this replica has seen, the first one included")
                        .tag("shard", Integer.toString(replica.shard()))
                        .register(registry));
    }

    private Meter gauge(Replica replica, String name, String description, ToDoubleFunction<Replica> value) {
        return Gauge.builder(name, replica, value)
                .description(description)
                .tag("shard", Integer.toString(replica.shard()))
                .register(registry);
    }

    private static double fileBytes(Replica replica) {
        try {
            return replica.kv().fileBytes();
        } catch (IOException closed) {
            return Double.NaN;
        }
    }

    private static void certificate(
            MeterRegistry registry, Access access, String file, ToDoubleFunction<Certificates> expiry) {
        Gauge.builder(
                        "ashlar_certificate_expiry_timestamp_seconds",
                        () -> access.certificates().map(expiry::applyAsDouble).orElse(Double.NaN))
                .description("When the certificate or the newest CA in use expires; NaN without TLS")
                .tag("file", file)
                .register(registry);
    }
}
