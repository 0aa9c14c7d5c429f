package dev.ashlar.coordinator.control;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.coordinator.membership.LeaderSeen;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.membership.StoreSeen;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardRecord;
import dev.ashlar.coordinator.state.StoreRecord;

/**
 * Decisions about a cluster below data format 4, which serves no client (ADR 013). The coordinators finalize it by
 * themselves once every process reads that format, and every replica has reported the disk space for its migration.
 *
 * @param olderCoordinators the coordinators that are not known to read format 4
 */
record OldData(ClusterState state, Observed observed, List<String> olderCoordinators, long nowMs) {
    static final int FORMAT = DataDirectory.FORMAT_AT_FIRST;

    boolean isFinalizeDue() {
        return state.meta().formatVersion() < FORMAT && obstacle().isEmpty();
    }

    /** The progress of the migration, or the cause and the cure of its delay; empty once it has ended. */
    Optional<String> problem() {
        if (state.shards().isEmpty()) {
            return Optional.empty();
        }
        if (state.meta().formatVersion() < FORMAT) {
            return Optional.of(ClusterView.MIGRATING + obstacle().orElse("about to begin"));
        }
        // A store migrates the shards that it leads in the order of their numbers.
        return state.shards().keySet().stream()
                .sorted()
                .flatMap(shard -> observed.leader(shard, nowMs).map(LeaderSeen::data).stream()
                        .filter(data -> !data.migration().isEmpty())
                        .map(data -> data.problem(shard)))
                .findFirst();
    }

    private Optional<String> obstacle() {
        List<String> missing = stores(store -> store.dataFormat() < FORMAT
                || (state.hostsReplicas(store.id()) && seen(store).isEmpty()));
        if (!missing.isEmpty()) {
            return Optional.of("these stores are down or run an older version: " + String.join(", ", missing)
                    + ". Start them with this version, on an empty disk if theirs is lost");
        }
        if (!olderCoordinators.isEmpty()) {
            return Optional.of("these coordinators are down or run an older version: "
                    + String.join(", ", olderCoordinators) + ". Start them with this version");
        }
        List<String> withoutSpace = FinalizeChecks.storesWithoutSpace(state, observed);
        if (!withoutSpace.isEmpty()) {
            return Optional.of("it needs twice the size of the largest shard as free disk space, and these stores have"
                    + " less: " + String.join(", ", withoutSpace) + ". Grow their volumes");
        }
        List<String> unchecked =
                stores(store -> state.shards().values().stream().anyMatch(shard -> isUnchecked(store, shard)));
        return unchecked.isEmpty()
                ? Optional.empty()
                : Optional.of("these stores have not opened all their replicas yet: " + String.join(", ", unchecked)
                        + ". If that lasts, see their logs");
    }

    /** A damaged replica is never migrated: it is rebuilt from the leader. */
    private boolean isUnchecked(StoreRecord store, ShardRecord shard) {
        Map<Long, String> damaged = observed.damaged().getOrDefault(shard.shard(), Map.of());
        boolean hasData = shard.replicas().stream()
                .filter(ReplicaRecord::created)
                .anyMatch(replica -> replica.store().equals(store.id()) && !damaged.containsKey(replica.replica()));
        return hasData
                && seen(store)
                        .map(seen -> seen.replicas().get(shard.shard()))
                        .filter(report -> report.data().format() > 0)
                        .isEmpty();
    }

    private Optional<StoreSeen> seen(StoreRecord store) {
        return observed.store(store.id())
                .filter(seen -> seen.incarnation() == store.incarnation() && seen.freshAt(nowMs));
    }

    private List<String> stores(Predicate<StoreRecord> which) {
        return state.presentStores().stream()
                .filter(which)
                .map(store -> store.id().name())
                .toList();
    }
}
