package dev.ashlar.store.membership;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import dev.ashlar.common.cluster.ShardInfo;
import dev.ashlar.common.cluster.StoreInfo;

/**
 * State of the cluster as a store knows it, stored in {@code map.json}.
 *
 * @param clusterId cluster that this disk belongs to; empty before the first registration
 * @param shards number of shards; 0 before the first registration
 * @param epoch version of the shard map; 0 when there is none yet
 * @param coordinators the advertised address of each coordinator, by name; none in the file of an older version
 */
public record MapState(
        String clusterId,
        int shards,
        long epoch,
        List<ShardInfo> map,
        List<StoreInfo> stores,
        Map<String, String> coordinators) {
    static final MapState EMPTY = new MapState("", 0, 0, List.of(), List.of());

    public MapState {
        clusterId = clusterId == null ? "" : clusterId;
        map = map == null ? List.of() : List.copyOf(map);
        stores = stores == null ? List.of() : List.copyOf(stores);
        coordinators = coordinators == null ? Map.of() : Map.copyOf(coordinators);
    }

    /** A state without the addresses of the coordinators. */
    public MapState(String clusterId, int shards, long epoch, List<ShardInfo> map, List<StoreInfo> stores) {
        this(clusterId, shards, epoch, map, stores, Map.of());
    }

    /** Text that changes whenever the state is worth writing to disk. It leaves out revisions, leaders and times. */
    String fingerprint() {
        StringBuilder text =
                new StringBuilder(clusterId).append(shards).append(' ').append(epoch);
        for (StoreInfo store : stores) {
            text.append('\n').append(store.name()).append('.').append(store.diskId());
            text.append(' ').append(store.httpAddress()).append(' ').append(store.peerAddress());
        }
        return text.append(new TreeMap<>(coordinators)).toString();
    }
}
