package dev.ashlar.coordinator.control;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

import dev.ashlar.common.cluster.ShardFormat;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.membership.Timing;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Presence;
import dev.ashlar.coordinator.state.StoreRecord;

/**
 * Preconditions of {@code finalize}. Every coordinator that receives the request checks that no rollout is in progress, not
 * only the leader: a leader of an older version would report success for its own newest data format.
 */
public final class FinalizeChecks {
    private FinalizeChecks() {}

    /**
     * Throws {@code conflict} while the stores run different versions, or a new data format waits for a coordinator.
     *
     * @param format the newest data format that this coordinator reads
     * @param olderCoordinators coordinators that are not known to read this format
     */
    public static void requireFinished(ClusterState state, int format, List<String> olderCoordinators) {
        Map<String, String> storesByVersion = state.presentStores().stream()
                .collect(Collectors.groupingBy(
                        StoreRecord::version,
                        TreeMap::new,
                        Collectors.mapping(store -> store.id().name(), Collectors.joining(", "))));
        if (storesByVersion.size() > 1) {
            throw unfinished("the stores run different versions: "
                    + storesByVersion.entrySet().stream()
                            .map(stores -> stores.getKey() + " on " + stores.getValue())
                            .collect(Collectors.joining("; ")));
        }
        if (state.initialized() && format > state.meta().formatVersion() && !olderCoordinators.isEmpty()) {
            throw unfinished("these coordinators are not known to read data format " + format + ": "
                    + String.join(", ", olderCoordinators));
        }
    }

    /**
     * Throws {@code no_leader}, which clients retry, until every running store has reported. A new leader of the
     * coordinators has no reports at first, and would take that for enough disk space.
     */
    static void requireReports(ClusterState state, Observed observed) {
        List<String> stores = state.presentStores().stream()
                .filter(store -> store.presence() == Presence.UP)
                .filter(store -> observed.store(store.id())
                        .filter(seen -> seen.incarnation() == store.incarnation())
                        .isEmpty())
                .map(store -> store.id().name())
                .toList();
        if (!stores.isEmpty()) {
            throw new ApiException(
                    ErrorCode.NO_LEADER,
                    "the leading coordinator has no report of these stores yet: " + String.join(", ", stores)
                            + ". Nothing was changed; try again",
                    Timing.HEARTBEAT_MS);
        }
    }

    /** The stores that report too little disk space for the migration to the next data format, by name. */
    static List<String> storesWithoutSpace(ClusterState state, Observed observed) {
        return state.presentStores().stream()
                .filter(store -> observed.store(store.id()).stream()
                        .flatMap(seen -> seen.replicas().values().stream())
                        .anyMatch(replica -> replica.data().migration().contains(ShardFormat.SPACE)))
                .map(store -> store.id().name())
                .toList();
    }

    /** Throws {@code conflict} if a store would begin a migration, which cannot be undone, without the disk space for it. */
    static void requireSpace(ClusterState state, Observed observed) {
        List<String> stores = storesWithoutSpace(state, observed);
        if (!stores.isEmpty()) {
            throw new ApiException(
                    ErrorCode.CONFLICT,
                    "the migration to the new data format needs twice the size of the largest shard as free disk space,"
                            + " and these stores have less: " + String.join(", ", stores)
                            + ". Nothing was changed; grow their volumes first");
        }
    }

    private static ApiException unfinished(String why) {
        return new ApiException(ErrorCode.CONFLICT, why + ". Nothing was changed; finish the rollout first");
    }
}
