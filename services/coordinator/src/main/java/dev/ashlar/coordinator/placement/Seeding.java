package dev.ashlar.coordinator.placement;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.Order;
import dev.ashlar.common.cluster.OrderType;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Presence;
import dev.ashlar.coordinator.state.ShardRecord;

/**
 * Decisions for a new cluster that starts from a seed (ADR 011). The coordinators' log has only ordinary
 * commands.
 *
 * <ol>
 *   <li>A cluster that awaits a restore places no shard until a store reports a seed, or that none will come.
 *   <li>All shards are then placed on the seeded store alone, and {@link Repair} adds the other replicas.
 *   <li>That store is ordered to create its replicas from the seed, which fails without one.
 * </ol>
 *
 * @param awaitsRestore whether the cluster is configured to wait
 * @param reports the seeds of the stores whose heartbeats are fresh
 */
public record Seeding(boolean awaitsRestore, Map<StoreId, SeedState> reports) {
    /**
     * The first placement, in place of the one that {@link InitialPlacement} has decided; empty while the cluster
     * waits.
     */
    public Optional<ClusterCommand> placement(ClusterCommand.PlaceShards ordinary) {
        Optional<StoreId> seeded = reports.keySet().stream()
                .filter(store -> reports.get(store) == SeedState.STAGED)
                .min(Comparator.comparing(StoreId::toString));
        if (seeded.isEmpty()) {
            return waits() || reports.containsValue(SeedState.RECEIVING) ? Optional.empty() : Optional.of(ordinary);
        }
        return Optional.of(new ClusterCommand.PlaceShards(
                ordinary.placements().stream()
                        .map(each -> new ClusterCommand.Placement(each.shard(), List.of(seeded.get())))
                        .toList(),
                ordinary.atMs()));
    }

    /** A store that reports no seed state could not receive a restore. */
    private boolean waits() {
        return awaitsRestore && !reports.containsValue(SeedState.DECLINED) && !reports.containsValue(SeedState.UNKNOWN);
    }

    /** Turns the order to create a seeded shard's first replica into the order to take it from the seed. */
    public Order order(Order order, StoreId store, ClusterState state) {
        boolean isFirstReplica = OrderType.of(order.type()) == OrderType.CREATE_REPLICA
                && order.members().equals(List.of(order.target()));
        // With a replication factor of 1, the map does not show whether a shard was seeded.
        boolean isSeeded = state.settings().replicasPerShard() > 1 || reports.get(store) == SeedState.STAGED || waits();
        return isFirstReplica && isSeeded
                ? new Order(order.id(), OrderType.SEED_REPLICA, order.shard(), order.target(), order.members())
                : order;
    }

    /** @param mayPlace whether a cluster without shards has the stores and disks for them */
    public SeedState state(ClusterState state, boolean mayPlace) {
        if (!state.shards().isEmpty()) {
            return isLost(state) ? SeedState.LOST : isCopying(state) ? SeedState.COPYING : SeedState.FORMED;
        }
        return Stream.of(SeedState.STAGED, SeedState.RECEIVING)
                .filter(reports::containsValue)
                .findFirst()
                .orElse(mayPlace && waits() ? SeedState.WAITING : SeedState.FORMING);
    }

    private static boolean isCopying(ClusterState state) {
        return state.shards().values().stream().anyMatch(shard -> lacksVoters(state, shard));
    }

    private static boolean lacksVoters(ClusterState state, ShardRecord shard) {
        return shard.initial().size() == 1 && shard.voters().size() < state.replicasWanted();
    }

    /**
     * Whether a shard has lost the only voter that it ever had. A restore opens no keys before every shard has a second
     * one, so nothing was served. After that, or if the map cannot tell, a lost disk is an ordinary loss of quorum.
     */
    private static boolean isLost(ClusterState state) {
        // A cluster that was placed on one store has been serving from it.
        return state.settings().replicasPerShard() > 1
                && state.shards().values().stream()
                        .filter(shard ->
                                lacksVoters(state, shard) && shard.replicas().size() == shard.nextReplica() - 1)
                        .filter(shard -> shard.voters().size() == 1)
                        .flatMap(shard -> shard.voters().stream())
                        .anyMatch(voter -> state.store(voter.store())
                                .filter(store -> store.presence() != Presence.LOST)
                                .isEmpty());
    }
}
