package dev.ashlar.measure.process;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

import dev.ashlar.bench.http.HttpProbe;
import dev.ashlar.bench.http.Servers;
import dev.ashlar.client.route.LeaderMap;
import dev.ashlar.launch.ClusterPlan;
import dev.ashlar.launch.LocalProcess;
import dev.ashlar.launch.Ports;
import dev.ashlar.launch.Programs;
import dev.ashlar.launch.Service;

/**
 * Stores and coordinators from the built jars or the native executables, on loopback, with the data of each below one
 * directory.
 */
public final class AshlarCluster implements Cluster {
    private static final Duration START_LIMIT = Duration.ofMinutes(5);

    /**
     * What to start.
     *
     * @param home the root of the sources, where {@code services/store/target/quarkus-app} is
     * @param dir for data and output; existing data is opened again
     * @param basePort stores' API from here, then in steps of 20: their management, peers, then the coordinators' three
     * @param executables native executables instead of jars
     * @param limit memory limit of each store
     * @param etcdApi whether the stores serve etcd's API
     */
    public record Options(
            Path home,
            Path dir,
            int coordinators,
            int shards,
            int basePort,
            boolean executables,
            Optional<MemoryLimit> limit,
            boolean etcdApi) {
        private static final int STORES = 3;
        private static final int STEP = 20;

        /** Three stores and so many coordinators, as {@code ashlar dev} starts them. */
        public static Options of(Path home, Path dir, int coordinators, int shards, int basePort) {
            return new Options(home, dir, coordinators, shards, basePort, false, Optional.empty(), false);
        }

        /** The same cluster from native executables. */
        public Options ofExecutables() {
            return new Options(home, dir, coordinators, shards, basePort, true, limit, etcdApi);
        }

        /** The same cluster beside this one: in a directory of its own below this one's, with ports above. */
        public Options beside(String name, int ports) {
            return new Options(
                    home, dir.resolve(name), coordinators, shards, basePort + ports, executables, limit, etcdApi);
        }

        /** The same cluster with another number of shards. */
        public Options withShards(int number) {
            return new Options(home, dir, coordinators, number, basePort, executables, limit, etcdApi);
        }

        /** The same cluster, whose stores have a memory limit. */
        public Options within(Optional<MemoryLimit> given) {
            return new Options(home, dir, coordinators, shards, basePort, executables, given, etcdApi);
        }

        /** The same cluster, whose stores serve etcd's API too. */
        public Options withEtcdApi() {
            return new Options(home, dir, coordinators, shards, basePort, executables, limit, true);
        }

        private int etcdPort(int store) {
            return basePort + store + 6 * STEP;
        }

        private ClusterPlan plan() {
            return new ClusterPlan(STORES, coordinators, shards, dir, this::ports);
        }

        private Ports ports(Service service, int ordinal) {
            int first = basePort + ordinal + (service == Service.STORE ? 0 : 3 * STEP);
            return new Ports(first, first + STEP, first + 2 * STEP);
        }

        /**
         * What starts a service; {@code BENCH_STORE_JVM} and {@code BENCH_COORDINATOR_JVM} add options to JVMs, which
         * win.
         */
        private List<String> command(Service service) {
            Programs programs = new Programs(home.toAbsolutePath());
            String more = "BENCH_" + service + "_JVM";
            List<String> command = new ArrayList<>(
                    executables
                            ? programs.nativeCommand(service)
                            : programs.jvm(
                                    Programs.java(),
                                    service,
                                    Programs.options(System.getenv().getOrDefault(more, ""))));
            if (service == Service.STORE) {
                command.add(1, executables ? "-XX:+PrintGC" : "-Xlog:gc"); // for Allocation
            }
            return command;
        }
    }

    private final Options options;
    private final Optional<Path> tls;
    private final ClusterPlan plan;
    private final HttpClient http = HttpClient.newHttpClient();
    private final List<LocalProcess> stores = new ArrayList<>();
    private final List<LocalProcess> coordinators = new ArrayList<>();

    private AshlarCluster(Options options, Optional<Path> tls) {
        this.tls = tls;
        this.options = options;
        this.plan = options.plan();
    }

    /** Starts everything and returns when every shard has a leader. */
    public static AshlarCluster start(Options options) throws InterruptedException {
        return start(options, Optional.empty());
    }

    /** With certificates, returns when the stores are ready: only their management port is open to plain HTTP. */
    public static AshlarCluster start(Options options, Optional<Path> tls) throws InterruptedException {
        return start(options, tls, Map.of());
    }

    /** The same, with further environment variables for the stores. */
    public static AshlarCluster start(Options options, Optional<Path> tls, Map<String, String> ofStores)
            throws InterruptedException {
        AshlarCluster cluster = new AshlarCluster(options, tls);
        cluster.closeAtExit();
        for (Service service : Service.values()) {
            List<String> command = options.command(service);
            for (int i = 0; i < cluster.plan.count(service); i++) {
                LocalProcess process =
                        cluster.process(service, i, command, service == Service.STORE ? ofStores : Map.of());
                process.start();
                (service == Service.STORE ? cluster.stores : cluster.coordinators).add(process);
            }
        }
        cluster.awaitLeaders(START_LIMIT);
        if (options.etcdApi() && tls.isEmpty()) {
            Waiting.until("etcd's API", START_LIMIT, () -> cluster.etcdMembers().stream()
                    .allMatch(store -> HttpProbe.post(
                                            "http://" + store.getHostString() + ":" + store.getPort() + "/v3/kv/range",
                                            "{\"key\":\"YQ==\"}")
                                    .status()
                            == 200));
        }
        return cluster;
    }

    private LocalProcess process(Service service, int ordinal, List<String> command, Map<String, String> more) {
        Map<String, String> environment = plan.environment(service, ordinal);
        environment.putAll(more);
        environment.put("ASHLAR_STOP_TIMEOUT_MS", "0");
        if (options.etcdApi() && service == Service.STORE) {
            environment.put("ASHLAR_ETCD_PORT", Integer.toString(options.etcdPort(ordinal)));
        }
        tls.ifPresent(certificates -> {
            environment.replaceAll((_, value) -> value.replace("http://", "https://"));
            environment.put("ASHLAR_TLS_DIR", certificates.toString());
        });
        String name = service.name(ordinal);
        List<String> limited = options.limit()
                .filter(_ -> service == Service.STORE)
                .map(limit -> limit.apply(name, command))
                .orElse(command);
        return new LocalProcess(name, limited, environment, options.dir().resolve(name + ".log"));
    }

    /** Waits until every shard has a leader; returns nanoseconds waited. */
    public long awaitLeaders(Duration limit) throws InterruptedException {
        return Waiting.until("a leader for every shard", limit, () -> {
            requireAlive();
            return ready();
        });
    }

    private boolean ready() {
        boolean up = IntStream.range(0, plan.stores())
                .allMatch(i -> HttpProbe.get(readyUri(i)).status() == 200);
        return up && (tls.isPresent() || leaders().complete());
    }

    /** The readiness address of store {@code i}. */
    public String readyUri(int i) {
        return plan.ports().of(Service.STORE, i).readyUrl();
    }

    /** The readiness address of coordinator {@code i}. */
    public String coordinatorReadyUri(int i) {
        return plan.ports().of(Service.COORDINATOR, i).readyUrl();
    }

    /** Where the coordinators say whether store {@code i} may be restarted. */
    public String gateUri(int i) {
        return plan.urls(Service.COORDINATOR).getFirst() + "/v1/gate?statefulset=store&ordinal=" + i;
    }

    /** Shards and leaders as the stores know them; empty when none answers. */
    public LeaderMap leaders() {
        try {
            return LeaderMap.fetch(http, Servers.connection(members(), ""), Servers.urls(members()))
                    .orElse(LeaderMap.NONE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("stopped while asking for the cluster", e);
        }
    }

    /** API addresses of the stores. */
    public List<InetSocketAddress> members() {
        return IntStream.range(0, plan.stores())
                .mapToObj(i -> Loopback.port(plan.ports().of(Service.STORE, i).http()))
                .toList();
    }

    /** Addresses of the stores for etcd's API. */
    public List<InetSocketAddress> etcdMembers() {
        return IntStream.range(0, plan.stores())
                .mapToObj(i -> Loopback.port(options.etcdPort(i)))
                .toList();
    }

    @Override
    public double allocatedBytes() throws IOException {
        double bytes = 0;
        for (int i = 0; i < stores.size(); i++) {
            String metrics =
                    "http://127.0.0.1:" + plan.ports().of(Service.STORE, i).management() + "/q/metrics";
            bytes += Allocation.ofJava(
                    stores.get(i).log(), () -> HttpProbe.get(metrics).body());
        }
        return bytes;
    }

    /** The coordinators alone. */
    public List<LocalProcess> coordinators() {
        return coordinators;
    }

    /** The stores alone. */
    public List<LocalProcess> stores() {
        return stores;
    }

    @Override
    public List<LocalProcess> processes() {
        return java.util.stream.Stream.concat(coordinators.stream(), stores.stream())
                .toList();
    }

    @Override
    public Optional<Path> tls() {
        return tls;
    }

    @Override
    public Path dir() {
        return options.dir();
    }
}
