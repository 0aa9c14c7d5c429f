package dev.ashlar.measure.compare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.ashlar.bench.grpc.EtcdGrpc;
import dev.ashlar.bench.http.AshlarHttp;
import dev.ashlar.bench.http.EtcdJson;
import dev.ashlar.bench.load.Target;
import dev.ashlar.measure.process.AshlarCluster;
import dev.ashlar.measure.process.Cluster;
import dev.ashlar.measure.process.EtcdBinary;
import dev.ashlar.measure.process.EtcdCluster;
import dev.ashlar.measure.process.WorkDirectory;

/** The clusters that a list of target names needs, each started once, with empty data below one directory. */
final class BenchClusters implements AutoCloseable {
    /** Names of our targets. Those without shards are asked by etcd's API, with the client and the calls of `etcd-grpc`. */
    static final Pattern OURS = Pattern.compile(
            "(?<cluster>(?<kind>ashlar|native|released|upgraded)-(etcd-api|(?<shards>\\d{1,3})))(-(?<way>any|gathered))?");

    private static final int ETCD_PORT = 23_790;
    private static final int ASHLAR_PORT = 28_080;
    private static final int PORTS_PER_CLUSTER = 200;
    /** Requests with puts to one store at a time, as the Java client has them. */
    private static final int GATHER = 4;

    private final Path home;
    private final Optional<Path> released;
    private final Path dir;
    private final Map<String, Cluster> clusters = new LinkedHashMap<>();
    private final List<MeasuredTarget> contestants = new ArrayList<>();
    private String etcdVersion = "none";

    private BenchClusters(Path home, Optional<Path> released, Path dir) {
        this.released = released;
        this.home = home;
        this.dir = dir;
    }

    /** Starts what the targets need. */
    static BenchClusters open(Path home, Optional<Path> released, Path dir, List<String> targets)
            throws IOException, InterruptedException {
        WorkDirectory.empty(dir);
        BenchClusters arena = new BenchClusters(home, released, dir);
        try {
            for (String target : targets) {
                arena.contestants.add(arena.contestant(target));
            }
        } catch (InterruptedException | RuntimeException e) {
            arena.close();
            throw e;
        }
        return arena;
    }

    private MeasuredTarget contestant(String target) throws InterruptedException {
        Matcher ours = OURS.matcher(target);
        if (ours.matches()) {
            AshlarCluster ashlar = ashlar(ours);
            String way = Objects.requireNonNullElse(ours.group("way"), "");
            int gather = way.equals("gathered") ? GATHER : 0;
            return new MeasuredTarget(
                    ours.group("shards") == null
                            ? new EtcdGrpc(target, ashlar.etcdMembers())
                            : new AshlarHttp(target, ashlar.members(), !way.equals("any"), "", gather),
                    ashlar);
        }
        EtcdCluster etcd = etcd();
        List<InetSocketAddress> all = etcd.members();
        Target spoken =
                switch (target) {
                    case "etcd-grpc" -> new EtcdGrpc(target, all);
                    case "etcd-grpc-leader" -> new EtcdGrpc(target, List.of(etcd.leader()));
                    case "etcd-json" -> new EtcdJson(all);
                    default -> throw new IllegalArgumentException("no such target: " + target);
                };
        return new MeasuredTarget(spoken, etcd);
    }

    private AshlarCluster ashlar(Matcher target) throws InterruptedException {
        String name = target.group("cluster");
        if (clusters.get(name) instanceof AshlarCluster running) {
            return running;
        }
        int port = ASHLAR_PORT + clusters.size() * PORTS_PER_CLUSTER;
        AshlarCluster cluster =
                switch (target.group("kind")) {
                    case "native" ->
                        AshlarCluster.start(options(target, home, port).ofExecutables());
                    case "released" -> AshlarCluster.start(options(target, released(), port));
                    case "upgraded" -> {
                        AshlarCluster.start(options(target, released(), port)).close();
                        yield AshlarCluster.start(options(target, home, port));
                    }
                    default -> AshlarCluster.start(options(target, home, port));
                };
        clusters.put(name, cluster);
        return cluster;
    }

    private AshlarCluster.Options options(Matcher target, Path programs, int port) {
        AshlarCluster.Options options =
                AshlarCluster.Options.of(programs, dir.resolve(target.group("cluster")), 3, 1, port);
        return target.group("shards") == null
                ? options.withEtcdApi()
                : options.withShards(Integer.parseInt(target.group("shards")));
    }

    private Path released() {
        return released.orElseThrow(() -> new IllegalArgumentException("this target needs --released"));
    }

    private EtcdCluster etcd() throws InterruptedException {
        if (clusters.get("etcd") instanceof EtcdCluster running) {
            return running;
        }
        etcdVersion = EtcdBinary.version();
        EtcdCluster cluster = EtcdCluster.start(EtcdBinary.require(), dir.resolve("etcd"), 3, ETCD_PORT);
        clusters.put("etcd", cluster);
        return cluster;
    }

    List<MeasuredTarget> contestants() {
        return contestants;
    }

    List<Cluster> clusters() {
        return List.copyOf(clusters.values());
    }

    String etcdVersion() {
        return etcdVersion;
    }

    @Override
    public void close() {
        contestants.forEach(contestant -> contestant.target().close());
        clusters.values().forEach(Cluster::close);
    }
}
