package dev.ashlar.measure.compare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import dev.ashlar.bench.load.ProcessStat;
import dev.ashlar.launch.LocalProcess;
import dev.ashlar.measure.process.AshlarCluster;
import dev.ashlar.measure.process.Cluster;
import dev.ashlar.measure.process.EtcdBinary;
import dev.ashlar.measure.process.EtcdCluster;
import dev.ashlar.measure.process.GoLoadGenerator;

/** A running cluster of three servers in the comparison. Stores have both APIs on, and three coordinators beside them. */
record Contestant(String name, TargetName target, Cluster cluster) {
    private static final int ETCD_PORT = 23_790;
    private static final int ASHLAR_PORT = 28_080;
    private static final int PORTS_PER_CLUSTER = 200;

    /** Starts the cluster with this name, with empty data in {@code directory} and the ports of {@code position}. */
    static Contestant start(
            String name, int position, Path directory, Path home, Optional<Path> released, Optional<Path> tls)
            throws IOException, InterruptedException {
        TargetName target = TargetName.parse(name);
        if (target.isEtcd()) {
            int port = ETCD_PORT + position * PORTS_PER_CLUSTER;
            return new Contestant(name, target, EtcdCluster.start(EtcdBinary.require(), directory, 3, port, tls));
        }
        String kind = target.kind();
        int shards = target.shards();
        int port = ASHLAR_PORT + position * PORTS_PER_CLUSTER;
        Path programs = target.release().isEmpty() ? home : buildRelease(home, target);
        AshlarCluster.Options options = options(programs, directory, shards, port);
        if (kind.equals("released") || kind.equals("upgraded")) {
            Path old = released.orElseThrow(() -> new IllegalArgumentException(name + " needs --released"));
            if (kind.equals("released")) {
                options = options(old, directory, shards, port);
            } else {
                AshlarCluster.start(options(old, directory, shards, port), tls).close();
            }
        }
        AshlarCluster cluster = AshlarCluster.start(kind.equals("native") ? options.ofExecutables() : options, tls);
        return new Contestant(name, target, cluster);
    }

    /** Returns the checkout of a release in the build cache. */
    private static Path buildRelease(Path home, TargetName target) throws IOException, InterruptedException {
        ProcessBuilder script = new ProcessBuilder(
                        home.resolve("bin/build-release").toString(), target.release())
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        if (target.kind().equals("native")) {
            script.command().add("--native");
        }
        Process build = script.start();
        String folder = new String(build.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (build.waitFor() != 0) {
            throw new IllegalStateException("the release " + target.release()
                    + " was not built, so nothing was measured; see the output above");
        }
        return Path.of(folder);
    }

    private static AshlarCluster.Options options(Path programs, Path directory, int shards, int port) {
        return AshlarCluster.Options.of(programs, directory, 3, shards, port).withEtcdApi();
    }

    boolean isEtcd() {
        return target.isEtcd();
    }

    /** The addresses that get the requests of etcd's API. */
    List<InetSocketAddress> etcdApi() {
        if (cluster instanceof EtcdCluster etcd) {
            return target.client() == TargetName.Client.LEADER ? List.of(etcd.leader()) : etcd.members();
        }
        return ((AshlarCluster) cluster).etcdMembers();
    }

    /** The addresses of {@code /v1/kv}; empty for etcd. */
    List<InetSocketAddress> httpApi() {
        return cluster instanceof AshlarCluster ashlar ? ashlar.members() : List.of();
    }

    /** A load for the Go program. */
    GoLoadGenerator.Job job(Load load) {
        Load own = isEtcd() ? load.forEtcd() : load;
        return new GoLoadGenerator.Job(
                cluster, own.usesHttpApi() ? httpApi() : etcdApi(), own.workload(), own.clients(), 0);
    }

    /** Resident memory of the three servers that hold the data. */
    long residentBytes() {
        List<LocalProcess> servers = cluster instanceof AshlarCluster ashlar ? ashlar.stores() : cluster.processes();
        return ProcessStat.sample(servers.stream().map(LocalProcess::pid).toList())
                .rssBytes();
    }
}
