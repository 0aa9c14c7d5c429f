package dev.ashlar.cli.dev;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import dev.ashlar.launch.ClusterPlan;
import dev.ashlar.launch.Service;

/** Derives the processes to run from the options. Coordinators come first, since stores register with them. */
public final class ProcessPlan {
    private static final int ROCKSDB_BYTES = 64 << 20;

    private ProcessPlan() {}

    /** Returns the servers to launch, in start order. {@code programs} has the store and coordinator commands. */
    public static List<ProcessSpec> of(DevOptions options, Map<Service, List<String>> programs) {
        List<ProcessSpec> plan = new ArrayList<>();
        for (Service service : Service.values()) {
            for (int i = 0; i < options.plan().count(service); i++) {
                plan.add(process(options, service, i, programs.get(service)));
            }
        }
        return List.copyOf(plan);
    }

    /**
     * The environment variables for {@code --listen-all}: the HTTP API, etcd's API and the management ports listen on
     * 0.0.0.0, and the Raft ports stay on loopback. The authentication switch {@code ASHLAR_AUTH} defaults to "off" if
     * the user has set no tokens file, since a server would otherwise refuse to start on a non-loopback address.
     *
     * @param inherited the user's environment
     */
    static Map<String, String> onAllAddresses(Map<String, String> inherited) {
        String auth = inherited.containsKey("ASHLAR_AUTH_TOKENS_FILE") ? "on" : "off";
        return Map.of(
                "QUARKUS_HTTP_HOST", "0.0.0.0",
                "QUARKUS_MANAGEMENT_HOST", "0.0.0.0",
                "ASHLAR_AUTH", inherited.getOrDefault("ASHLAR_AUTH", auth));
    }

    private static ProcessSpec process(DevOptions options, Service service, int ordinal, List<String> program) {
        ClusterPlan cluster = options.plan();
        Map<String, String> environment = cluster.environment(service, ordinal);

        if (options.listenAll()) {
            environment.putAll(onAllAddresses(System.getenv()));
        }
        if (service == Service.STORE) {
            // Limit RocksDB's memory. The defaults assume one store per container, but here several share the memory.
            environment.put("ASHLAR_BLOCK_CACHE_BYTES", Integer.toString(ROCKSDB_BYTES));
            environment.put("ASHLAR_MEMTABLE_BYTES", Integer.toString(ROCKSDB_BYTES));
            if (!options.keyspaces().isEmpty()) {
                environment.put("ASHLAR_KEYSPACES_DIR", options.keyspacesDir().toString());
            }
            if (options.etcd()) {
                environment.put(
                        "ASHLAR_ETCD_PORT", Integer.toString(options.ports().etcd(ordinal)));
            }
        }
        Path log = cluster.data().resolve("logs").resolve(service.name(ordinal) + ".log");
        return new ProcessSpec(
                service, service.name(ordinal), cluster.ports().of(service, ordinal), program, environment, log);
    }
}
