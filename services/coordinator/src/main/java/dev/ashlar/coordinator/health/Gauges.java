package dev.ashlar.coordinator.health;

import java.util.Map;
import java.util.function.ToDoubleFunction;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.runtime.StartupEvent;

import dev.ashlar.access.Access;
import dev.ashlar.access.load.ConnectionGuard;
import dev.ashlar.access.tls.Certificates;
import dev.ashlar.common.memory.ResidentMemory;
import dev.ashlar.coordinator.boot.CoordinatorNode;
import dev.ashlar.coordinator.boot.GroupHealth;
import dev.ashlar.coordinator.membership.ShardHealth;
import dev.ashlar.coordinator.rollout.RolloutStatus;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Presence;
import dev.ashlar.coordinator.view.StorePhases;

/** Metrics of a coordinator. Each is 0 while the group is not formed. */
@ApplicationScoped
public class Gauges {
    private final CoordinatorNode node;
    private final MeterRegistry registry;

    @Inject
    Gauges(CoordinatorNode node, MeterRegistry registry) {
        this.node = node;
        this.registry = registry;
    }

    void register(@Observes StartupEvent started, Access access) {
        Gauge.builder("ashlar_build_info", () -> 1)
                .description("Always 1; the label has the version of this process")
                .tag("version", node.version())
                .register(registry);
        Gauge.builder("ashlar_resident_memory_bytes", ResidentMemory::bytes)
                .description("Resident set size of this process; NaN on other systems than Linux")
                .register(registry);
        certificate(registry, access, "tls.crt", Certificates::certificateExpiry);
        certificate(registry, access, "ca.crt", Certificates::caExpiry);
        gauge(
                "ashlar_stops_held",
                "Stores that wait for the permission to stop, as the leading coordinator knows",
                r -> r.control().phases().map(phases -> phases.waiting().size()).orElse(0));
        gauge(
                "ashlar_backup_last_timestamp_seconds",
                "When a store last sent a complete backup; 0 when the journal has no such event",
                r -> r.group()
                        .journal()
                        .newest("backup_sent")
                        .map(event -> event.atMs() / 1_000.0)
                        .orElse(0.0));
        gauge(
                "ashlar_coordinator_leads",
                "1 while this coordinator leads",
                r -> r.group().leads() ? 1 : 0);
        gauge("ashlar_coordinator_term", "Raft term", r -> r.group().status().term());
        gauge("ashlar_coordinator_applied_index", "Applied log index", r -> r.group()
                .status()
                .appliedIndex());
        gauge(
                "ashlar_coordinator_disk_full",
                "1 while the disk is full",
                r -> r.group().diskFull() ? 1 : 0);
        gauge(
                "ashlar_coordinator_disk_slow",
                "1 while the disk takes seconds for a sync",
                r -> r.group().pulse().diskSlow() ? 1 : 0);
        gauge(
                "ashlar_coordinator_disk_degraded",
                "1 while the syncs of the disk are too slow for a leader",
                r -> r.group().pulse().diskDegraded() ? 1 : 0);
        gauge(
                "ashlar_voters_unhealthy",
                "Voters of the shards and of the coordinators that are not healthy, as the leading coordinator knows",
                r -> r.control()
                        .phases()
                        .map(phases -> unhealthyVoters(r, phases))
                        .orElse(0L));
        gauge(
                "ashlar_coordinator_descriptors_low",
                "1 while new connections may be closed for lack of file descriptors",
                _ -> ConnectionGuard.descriptorsLow() ? 1 : 0);
        gauge("ashlar_coordinator_events", "Id of the newest event", r -> r.group()
                .journal()
                .newestId());
        gauge(
                "ashlar_map_epoch",
                "Epoch of the shard map",
                r -> r.group().state().meta().mapEpoch());
        gauge(
                "ashlar_shards",
                "Shards that are placed",
                r -> r.group().state().shards().size());
        gauge(
                "ashlar_operators",
                "Running changes of shards",
                r -> r.group().state().changes().size());
        gauge(
                "ashlar_replicas_damaged",
                "Replicas that differ from the others or whose bytes are damaged, as the leader has found",
                r -> r.control()
                        .observed()
                        .map(observed -> observed.damaged().values().stream()
                                .mapToInt(Map::size)
                                .sum())
                        .orElse(0));
        gauge(
                "ashlar_cluster_data_format",
                "Data format at which the cluster is finalized",
                r -> r.group().state().meta().formatVersion());
        gauge(
                "ashlar_rollout_held",
                "1 on the leading coordinator while an automatic rollout is held",
                r -> rolloutIs(RolloutStatus.Phase.HELD));
        gauge(
                "ashlar_rollout_rejected",
                "1 on the leading coordinator while git has a rejected revision",
                r -> rolloutIs(RolloutStatus.Phase.REJECTED));
        for (Presence presence : Presence.values()) {
            Gauge.builder(
                            "ashlar_stores",
                            node,
                            n -> read(n, r -> r.group().state().stores().values().stream()
                                    .filter(store -> store.presence() == presence)
                                    .count()))
                    .description("Stores by presence")
                    .tag("presence", presence.name().toLowerCase(java.util.Locale.ROOT))
                    .register(registry);
        }
    }

    private long unhealthyVoters(CoordinatorNode.Running running, StorePhases phases) {
        ClusterState state = running.group().state();
        long ofShards = state.shards().values().stream()
                .flatMap(shard -> shard.voters().stream()
                        .map(new ShardHealth(state, shard, phases.observed(), phases.nowMs())::settled))
                .filter(health -> !health.isHealthy())
                .count();
        return ofShards + GroupHealth.of(node, running.group()).unhealthy().size();
    }

    private int rolloutIs(RolloutStatus.Phase phase) {
        return node.rollout().filter(report -> report.phase() == phase).isPresent() ? 1 : 0;
    }

    private void gauge(String name, String description, ToDoubleFunction<CoordinatorNode.Running> value) {
        Gauge.builder(name, node, n -> read(n, value)).description(description).register(registry);
    }

    private static double read(CoordinatorNode node, ToDoubleFunction<CoordinatorNode.Running> value) {
        return node.running().map(value::applyAsDouble).orElse(0.0);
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
