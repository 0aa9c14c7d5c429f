package dev.ashlar.cli.dev;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

import dev.ashlar.common.Limits;
import dev.ashlar.launch.ClusterPlan;
import dev.ashlar.launch.Service;

/**
 * The options of {@code ashlar dev}.
 *
 * @param stores 1 to 10
 * @param coordinators 1 to 10; preferably an odd number, for fault tolerance
 * @param shards 1 to {@link Limits#SHARDS_MAX}; fixed once the cluster has been made
 * @param data the directory for data, logs and PID files
 * @param etcd whether the stores serve etcd's API, too
 * @param listenAll whether the APIs and the management ports listen on all addresses, and not only on loopback
 * @param keyspaces the keyspaces to create at startup, unless they exist already
 */
public record DevOptions(
        int stores,
        int coordinators,
        int shards,
        Path data,
        PortPlan ports,
        boolean etcd,
        boolean listenAll,
        List<String> keyspaces) {
    public DevOptions {
        atMost("stores", stores, PortPlan.PROCESSES_PER_KIND_MAX);
        atMost("coordinators", coordinators, PortPlan.PROCESSES_PER_KIND_MAX);
        atMost("shards", shards, Limits.SHARDS_MAX);
        keyspaces = List.copyOf(keyspaces);
        for (String name : keyspaces) {
            if (!name.matches("[a-z]([-a-z0-9]{0,61}[a-z0-9])?")) {
                throw new IllegalArgumentException(
                        "the name of a keyspace is a DNS label that begins with a letter, such as" + " team-a, not '"
                                + name + "'");
            }
        }
        if (etcd && ports.etcd(0) < PortPlan.LOWEST_PORT) {
            throw new IllegalArgumentException("with this port offset, etcd's API has no port of its own");
        }
    }

    /** Options for a cluster on loopback. */
    DevOptions(int stores, int coordinators, int shards, Path data, PortPlan ports, boolean etcd) {
        this(stores, coordinators, shards, data, ports, etcd, false, List.of());
    }

    DevOptions withEtcd() {
        return new DevOptions(stores, coordinators, shards, data, ports, true, listenAll, keyspaces);
    }

    DevOptions withPorts(PortPlan other) {
        return new DevOptions(stores, coordinators, shards, data, other, etcd, listenAll, keyspaces);
    }

    private static void atMost(String what, int number, int max) {
        if (number < 1 || number > max) {
            throw new IllegalArgumentException(what + " must be 1 to " + max + ", not " + number);
        }
    }

    /** Returns the plan that assigns ports, data directories and environment variables to the cluster's processes. */
    public ClusterPlan plan() {
        return new ClusterPlan(stores, coordinators, shards, data, ports::of);
    }

    /**
     * The directory in which {@code ashlar dev} writes an empty file named after each {@code --keyspace}. The stores
     * read the names at startup and create those keyspaces.
     */
    Path keyspacesDir() {
        return data.resolve("run/keyspaces").toAbsolutePath();
    }

    /** The base URLs of all coordinators. */
    public List<String> coordinatorUrls() {
        return plan().urls(Service.COORDINATOR);
    }

    /** The {@code host:port} on which each store serves the etcd-compatible API; empty if that API is off. */
    public List<String> etcdAddresses() {
        return IntStream.range(0, etcd ? stores : 0)
                .mapToObj(i -> "127.0.0.1:" + ports.etcd(i))
                .toList();
    }

    /** The base URLs of all stores. */
    public List<String> storeUrls() {
        return plan().urls(Service.STORE);
    }
}
