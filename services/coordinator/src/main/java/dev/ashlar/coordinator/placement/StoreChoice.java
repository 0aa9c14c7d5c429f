package dev.ashlar.coordinator.placement;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import dev.ashlar.common.StoreId;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Intent;
import dev.ashlar.coordinator.state.Presence;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardChange;
import dev.ashlar.coordinator.state.ShardRecord;
import dev.ashlar.coordinator.state.StoreRecord;

/**
 * Choice of the store for a new replica of a shard.
 *
 * <ol>
 *   <li>Candidates are up, serve, are {@linkplain ShardFacts#isReliable reliable}, have the disk space, and hold no
 *       replica of the shard.
 *   <li>The order of preference: the zone with the fewest of the remaining replicas (S1: a zone may fail), then the
 *       store whose lost disk is replaced, then the store with the fewest replicas, planned ones included, then the
 *       smallest name.
 * </ol>
 */
final class StoreChoice {
    private final ClusterState state;
    private final Observed observed;
    private final long nowMs;
    private final List<StoreRecord> running;
    private final Map<StoreId, Integer> load = new HashMap<>();

    StoreChoice(ClusterState state, Observed observed, long nowMs) {
        this.state = state;
        this.observed = observed;
        this.nowMs = nowMs;
        this.running = state.presentStores().stream()
                .filter(store -> store.presence() == Presence.UP && store.intent() == Intent.SERVE)
                .filter(store -> observed.store(store.id())
                        .filter(seen -> seen.runsAt(nowMs) && seen.hasDiskSpaceAt(nowMs))
                        .isPresent())
                .toList();
        running.forEach(store -> load.put(store.id(), 0));
        for (ShardRecord shard : state.shards().values()) {
            long leaving =
                    state.changeOf(shard.shard()).map(ShardChange::removes).orElse(0L);
            shard.replicas().stream()
                    .filter(replica -> replica.replica() != leaving)
                    .forEach(replica -> load.computeIfPresent(replica.store(), (id, count) -> count + 1));
        }
    }

    /** The stores that can get a replica of any shard. */
    List<StoreRecord> candidates() {
        return running.stream()
                .filter(store -> observed.store(store.id()).orElseThrow().steadyAt(nowMs))
                .toList();
    }

    int load(StoreId store) {
        return load.getOrDefault(store, 0);
    }

    /**
     * The store for a replica that replaces {@code leaving}, or that is added to the shard when {@code leaving} is
     * empty.
     */
    Optional<StoreId> choose(ShardRecord shard, Optional<ReplicaRecord> leaving) {
        Map<String, Integer> zones = zones(shard, leaving);
        String lostName = leaving.filter(replica -> isLost(replica.store()))
                .map(replica -> replica.store().name())
                .orElse("");
        ShardFacts facts = new ShardFacts(state, shard, observed, nowMs);
        return running.stream()
                .filter(store -> facts.isReliable(store.id()) && isFree(shard, store.id()))
                .min(Comparator.<StoreRecord>comparingInt(store -> zones.getOrDefault(store.zone(), 0))
                        .thenComparingInt(store -> store.id().name().equals(lostName) ? 0 : 1)
                        .thenComparingInt(store -> load(store.id()))
                        .thenComparing(store -> store.id().toString()))
                .map(StoreRecord::id);
    }

    /** Counts one more replica for a store that was chosen. */
    void chosen(StoreId store) {
        load.merge(store, 1, Integer::sum);
    }

    /** The number of the shard's replicas in each zone, without the leaving one and without lost disks. */
    Map<String, Integer> zones(ShardRecord shard, Optional<ReplicaRecord> leaving) {
        Map<String, Integer> zones = new HashMap<>();
        shard.replicas().stream()
                .filter(replica -> !leaving.equals(Optional.of(replica)) && !isLost(replica.store()))
                .forEach(replica ->
                        zones.merge(state.store(replica.store()).orElseThrow().zone(), 1, Integer::sum));
        return zones;
    }

    /**
     * Whether the store can get a replica of the shard: it has not lacked the disk space for one lately, and no store
     * of its name holds one. Lost disks of that name do not count.
     */
    boolean isFree(ShardRecord shard, StoreId store) {
        return observed.store(store)
                        .filter(seen -> seen.takesReplicaAt(shard.shard(), nowMs))
                        .isPresent()
                && shard.replicas().stream()
                        .noneMatch(replica -> replica.store().equals(store)
                                || (replica.store().name().equals(store.name()) && !isLost(replica.store())));
    }

    private boolean isLost(StoreId store) {
        return state.store(store)
                .filter(record -> record.presence() != Presence.LOST)
                .isEmpty();
    }
}
