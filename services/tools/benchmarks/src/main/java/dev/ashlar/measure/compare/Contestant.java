package dev.ashlar.measure.compare;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.ashlar.bench.load.ProcessStat;
import dev.ashlar.launch.LocalProcess;
import dev.ashlar.measure.process.AshlarCluster;
import dev.ashlar.measure.process.Cluster;
import dev.ashlar.measure.process.EtcdBinary;
import dev.ashlar.measure.process.EtcdCluster;

/**
 * A running cluster of three servers in the comparison. Stores have both APIs on, and three coordinators beside them.
 *
 * @param httpApi addresses of {@code /v1/kv}; empty for etcd
 */
record Contestant(String name, Cluster cluster, List<InetSocketAddress> etcdApi, List<InetSocketAddress> httpApi) {
    /** The kind of stores and their number of shards. The suffixes of release 0.1.0 name what now holds for all. */
    private static final Pattern STORES =
            Pattern.compile("(?<kind>jvm|ashlar|native|released|upgraded)(-(?<shards>\\d{1,3}))?(-any|-etcd-api)?");

    private static final int ETCD_PORT = 23_790;
    private static final int ASHLAR_PORT = 28_080;
    private static final int PORTS_PER_CLUSTER = 200;

    /** Starts the cluster with this name, with empty data in {@code directory} and the ports of {@code position}. */
    static Contestant start(String name, int position, Path directory, Path home, Optional<Path> released)
            throws InterruptedException {
        if (name.equals("etcd") || name.equals("etcd-grpc")) {
            EtcdCluster etcd = EtcdCluster.start(EtcdBinary.require(), directory, 3, ETCD_PORT);
            return new Contestant(Report.ETCD, etcd, etcd.members(), List.of());
        }
        Matcher stores = STORES.matcher(name);
        if (!stores.matches()) {
            throw new IllegalArgumentException("there is no target '" + name + "'. Choose native, jvm, released,"
                    + " upgraded or etcd; native-6 has six shards");
        }
        String kind = stores.group("kind");
        int shards = stores.group("shards") == null ? 1 : Integer.parseInt(stores.group("shards"));
        int port = ASHLAR_PORT + position * PORTS_PER_CLUSTER;
        AshlarCluster.Options options = options(home, directory, shards, port);
        if (kind.equals("released") || kind.equals("upgraded")) {
            Path old = released.orElseThrow(() -> new IllegalArgumentException(name + " needs --released"));
            if (kind.equals("released")) {
                options = options(old, directory, shards, port);
            } else {
                AshlarCluster.start(options(old, directory, shards, port)).close();
            }
        }
        AshlarCluster cluster = AshlarCluster.start(kind.equals("native") ? options.ofExecutables() : options);
        return new Contestant(name, cluster, cluster.etcdMembers(), cluster.members());
    }

    private static AshlarCluster.Options options(Path programs, Path directory, int shards, int port) {
        return AshlarCluster.Options.of(programs, directory, 3, shards, port).withEtcdApi();
    }

    boolean isEtcd() {
        return httpApi.isEmpty();
    }

    /** Resident memory of the three servers that hold the data. */
    long residentBytes() {
        List<LocalProcess> servers = cluster instanceof AshlarCluster ashlar ? ashlar.stores() : cluster.processes();
        return ProcessStat.sample(servers.stream().map(LocalProcess::pid).toList())
                .rssBytes();
    }
}
