package dev.ashlar.launch;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The processes of a cluster and the settings that each of them needs.
 *
 * @param shards the number of shards of a new cluster
 * @param data the directory that holds one data directory per process, each named after its process
 */
public record ClusterPlan(int stores, int coordinators, int shards, Path data, PortsOf ports) {
    private static final int REPLICAS_MAX = 3;

    /** Maps a store or coordinator, given by its ordinal, to its HTTP, management and peer ports. */
    @FunctionalInterface
    public interface PortsOf {
        Ports of(Service service, int ordinal);
    }

    /** Number of replicas per shard: three, or the number of stores if there are fewer. */
    public int replicationFactor() {
        return Math.min(REPLICAS_MAX, stores);
    }

    /** Number of processes of the given kind (store or coordinator) in the cluster. */
    public int count(Service service) {
        return service == Service.STORE ? stores : coordinators;
    }

    /** The base URLs of all processes of a service. */
    public List<String> urls(Service service) {
        return IntStream.range(0, count(service))
                .mapToObj(i -> ports.of(service, i).url())
                .toList();
    }

    /** Returns the environment variables of a process, in a map that the caller may modify. */
    public Map<String, String> environment(Service service, int ordinal) {
        String name = service.name(ordinal);
        Ports own = ports.of(service, ordinal);
        Map<String, String> environment = new LinkedHashMap<>();
        environment.put("ASHLAR_NAME", name);
        environment.put("ASHLAR_DATA_DIR", data.resolve(name).toAbsolutePath().toString());
        environment.put("ASHLAR_COORDINATORS", String.join(",", urls(Service.COORDINATOR)));
        environment.put("ASHLAR_ADVERTISE_HOST", "127.0.0.1");
        environment.put("ASHLAR_PEER_HOST", "127.0.0.1");
        environment.put("ASHLAR_PEER_PORT", Integer.toString(own.peer()));
        environment.put("QUARKUS_HTTP_HOST", "127.0.0.1");
        environment.put("QUARKUS_HTTP_PORT", Integer.toString(own.http()));
        environment.put("QUARKUS_MANAGEMENT_HOST", "127.0.0.1");
        environment.put("QUARKUS_MANAGEMENT_PORT", Integer.toString(own.management()));
        // Limit malloc arenas, as the container images do. Otherwise each thread that reads from RocksDB gets an arena
        // of its own, which can grow to the size of the block cache and is not returned to the system.
        environment.put("MALLOC_ARENA_MAX", "2");
        // Make the process log plain text instead of JSON, since people read a local cluster's logs directly.
        environment.put("QUARKUS_LOG_CONSOLE_JSON_ENABLED", "false");
        environment.put("QUARKUS_CONSOLE_COLOR", "false");
        if (service == Service.COORDINATOR) {
            environment.put("ASHLAR_EXPECT", Integer.toString(coordinators));
            environment.put("ASHLAR_EXPECT_STORES", Integer.toString(stores));
            environment.put("ASHLAR_SHARDS", Integer.toString(shards));
            environment.put("ASHLAR_REPLICATION_FACTOR", Integer.toString(replicationFactor()));
        }
        return environment;
    }
}
