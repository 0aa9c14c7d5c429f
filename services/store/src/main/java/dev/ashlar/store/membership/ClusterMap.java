package dev.ashlar.store.membership;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import jakarta.inject.Singleton;

import org.jboss.logging.Logger;

import dev.ashlar.access.peer.Senders;
import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.cluster.HeartbeatResponse;
import dev.ashlar.common.cluster.RegisterResponse;
import dev.ashlar.common.cluster.ReplicaInfo;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.common.cluster.ShardInfo;
import dev.ashlar.common.cluster.StoreInfo;

/**
 * Newest known shard map and addresses of the stores. A read costs one volatile read and may come from any thread; only
 * the membership agent writes.
 */
@Singleton
public class ClusterMap {
    private static final Logger LOG = Logger.getLogger(ClusterMap.class);

    private record Addresses(String http, String peer) {}

    /**
     * @param addresses by node id
     * @param newest by name: the store that registered last, since a lost disk keeps its name and its former address
     */
    private record View(
            MapState state,
            Map<String, Addresses> addresses,
            Map<String, StoreInfo> newest,
            Map<Integer, ShardInfo> shards) {}

    private volatile View view = view(MapState.EMPTY);
    private volatile List<CoordinatorInfo> coordinators = List.of();
    private volatile Optional<List<String>> problems = Optional.empty();
    private volatile Optional<List<String>> warnings = Optional.empty();
    private volatile boolean confirmed;
    private volatile SeedState seeding = SeedState.UNKNOWN;
    private volatile int replicasWanted;
    private volatile int finalizedFormat;
    private volatile Runnable onUpdate = () -> {};
    private MapFile file;
    /** Fingerprint of the state in the file. */
    private String written = "";

    private boolean writeFailed;

    /** Loads the state that the store knew before it stopped. Called once, at the start. */
    synchronized void load(MapFile mapFile) throws IOException {
        this.file = mapFile;
        this.view = view(mapFile.read());
        this.written = view.state().fingerprint();
    }

    public MapState state() {
        return view.state();
    }

    /** The coordinators as the leading one knew them last; none before its first response. */
    public List<CoordinatorInfo> coordinators() {
        return coordinators;
    }

    /** The problems of the cluster by the last heartbeat response; empty when the coordinator's version sends none. */
    public Optional<List<String>> problems() {
        return problems;
    }

    /** The warnings of the cluster, like {@link #problems}. */
    public Optional<List<String>> warnings() {
        return warnings;
    }

    /** The progress of the cluster's seeding, by the last heartbeat response; unknown for a map from the disk. */
    public SeedState seeding() {
        SeedState reported = seeding;
        return reported == SeedState.UNKNOWN && view.state().map().isEmpty() ? SeedState.FORMING : reported;
    }

    /** The number of voters that each shard should have; 0 while no coordinator has said so. */
    public int replicasWanted() {
        return replicasWanted;
    }

    /** Whether a coordinator has responded to a heartbeat of this process. Until then the map is that of the disk. */
    public boolean confirmed() {
        return confirmed;
    }

    /**
     * Whether a coordinator has said that the cluster is below a data format. The format of this store's disk does not
     * tell: the store raises it later, and a new disk has format 4 in every cluster.
     */
    public boolean isBelowFormat(int format) {
        return confirmed && finalizedFormat < format;
    }

    /** Number of shards of the cluster; 0 while it is unknown. */
    public int shards() {
        return view.state().shards();
    }

    /** Peer address of a node, as {@code host:port}; empty when it is unknown. */
    public String peerAddress(String nodeId) {
        Addresses addresses = view.addresses().get(nodeId);
        return addresses == null ? "" : addresses.peer();
    }

    /** API address of a node, as {@code host:port}; empty when it is unknown. */
    public String httpAddress(String nodeId) {
        Addresses addresses = view.addresses().get(nodeId);
        return addresses == null ? "" : addresses.http();
    }

    /** API address of the process with a name, as {@code host:port}; empty when it is unknown. */
    String advertisedAddress(Senders.Kind kind, String name) {
        return switch (kind) {
            case STORE -> {
                StoreInfo store = view.newest().get(name);
                yield store == null ? "" : store.httpAddress();
            }
            case COORDINATOR -> view.state().coordinators().getOrDefault(name, "");
        };
    }

    public Optional<ShardInfo> shard(int shard) {
        return Optional.ofNullable(view.shards().get(shard));
    }

    /** Node id of a shard's leader by the last report of a coordinator; empty when none is known. */
    public String reportedLeader(int shard) {
        return shard(shard)
                .flatMap(info -> info.replicas().stream()
                        .filter(replica -> replica.replica() == info.leaderReplica())
                        .findFirst())
                .map(ReplicaInfo::store)
                .orElse("");
    }

    /** Records the cluster id and the number of shards. The caller has checked them against {@link #state()}. */
    void registered(RegisterResponse response) throws IOException {
        MapState old = view.state();
        view = view(new MapState(
                response.clusterId(), response.shards(), old.epoch(), old.map(), old.stores(), old.coordinators()));
        write();
    }

    /**
     * Takes the shard map and the addresses from a heartbeat's response, unless the map is older than the known one.
     * Does not touch the disk: see {@link #save}.
     */
    void update(HeartbeatResponse response) {
        // A coordinator of an earlier version does not say, and what another said may be outdated.
        coordinators = response.coordinators() == null ? List.of() : response.coordinators();
        problems = Optional.ofNullable(response.problems());
        warnings = Optional.ofNullable(response.warnings());
        MapState old = view.state();
        boolean newMap =
                response.shards() != null && !response.shards().isEmpty() && response.mapEpoch() >= old.epoch();
        boolean newStores = response.stores() != null && !response.stores().isEmpty();
        List<StoreInfo> stores = newStores ? response.stores() : old.stores();
        MapState state = new MapState(
                old.clusterId(),
                old.shards(),
                newMap ? response.mapEpoch() : old.epoch(),
                newMap ? response.shards() : old.map(),
                stores,
                addressesOf(coordinators, old.coordinators()));
        finalizedFormat = response.format(); // before the map, which may make the store ready
        view = view(state);
        replicasWanted = response.replicasWanted();
        seeding = SeedState.of(response.seed());
        confirmed = true;
        onUpdate.run();
    }

    /** A leading coordinator has no address of a member that has been down since its own start: the last one stays. */
    private static Map<String, String> addressesOf(List<CoordinatorInfo> reported, Map<String, String> before) {
        Map<String, String> addresses = new HashMap<>(before);
        reported.stream()
                .filter(coordinator -> !coordinator.httpAddress().isEmpty())
                .forEach(coordinator -> addresses.put(coordinator.name(), coordinator.httpAddress()));
        return addresses;
    }

    /** Sets the task that runs after each heartbeat response. */
    void onUpdate(Runnable task) {
        onUpdate = task;
    }

    /**
     * Writes the map to the disk if it has changed. A full disk is no failure (S9): the map serves from memory, and the next
     * call tries again.
     */
    synchronized void save() {
        try {
            write();
            writeFailed = false;
        } catch (IOException full) {
            if (!writeFailed) {
                LOG.warnf("cannot write the shard map to the disk, will retry: %s", full.getMessage());
            }
            writeFailed = true;
        }
    }

    private synchronized void write() throws IOException {
        MapState state = view.state();
        String fingerprint = state.fingerprint();
        if (!fingerprint.equals(written)) {
            file.write(state);
            written = fingerprint;
        }
    }

    private static View view(MapState state) {
        Map<String, Addresses> addresses = new HashMap<>();
        Map<String, StoreInfo> newest = new HashMap<>();
        for (StoreInfo store : state.stores()) {
            newest.merge(store.name(), store, (one, other) -> one.incarnation() > other.incarnation() ? one : other);
            addresses.put(store.name() + "." + store.diskId(), new Addresses(store.httpAddress(), store.peerAddress()));
        }
        Map<Integer, ShardInfo> shards = new HashMap<>();
        state.map().forEach(info -> shards.put(info.shard(), info));
        return new View(state, Map.copyOf(addresses), Map.copyOf(newest), Map.copyOf(shards));
    }
}
