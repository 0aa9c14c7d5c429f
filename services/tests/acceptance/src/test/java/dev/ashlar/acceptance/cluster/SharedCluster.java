package dev.ashlar.acceptance.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A cluster that the test classes of one JVM use one after the other. It starts at its first use, and ends with the JVM.
 *
 * {@snippet :
 * @RegisterExtension
 * static final SharedCluster SHARED = SharedCluster.ONE_SHARD;
 * }
 *
 * <ul>
 *   <li>A class finds no keys and no named keyspaces. Revisions, history, locks, events and metrics remain.
 *   <li>A test takes a {@link #keyspace}, or keys that no other test of its class has.
 *   <li>A test may freeze and restart processes: the next test finds all of them ready, under the preferred leaders.
 *   <li>The logs are checked after each class. After a class with a failure, the next class gets a new cluster.
 * </ul>
 *
 * <p>A test that needs other settings or an unused cluster starts a {@link LocalCluster}, and has the tag {@code faults}.
 */
public final class SharedCluster implements BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    /** Three stores, one coordinator and one shard, with etcd's API. */
    public static final SharedCluster ONE_SHARD =
            new SharedCluster("one-shard", ClusterSize.ONE_COORDINATOR, Settings.ETCD);

    /** Three stores, three coordinators and six shards, without etcd's API. */
    public static final SharedCluster SIX_SHARDS =
            new SharedCluster("six-shards", ClusterSize.SIX_SHARDS, Settings.DEFAULT);

    /** One store, one coordinator and three shards, with etcd's API. The processes start like those in the images. */
    public static final SharedCluster ONE_STORE =
            new SharedCluster("one-store", new ClusterSize(1, 1, 3), new Settings() {
                @Override
                public void apply(String name, Map<String, String> environment) {
                    ETCD.apply(name, environment);
                }

                @Override
                public Start start() {
                    return Start.AS_SHIPPED;
                }
            });

    private final String name;
    private final ClusterSize size;
    private final Settings settings;
    private LocalCluster cluster;
    private boolean failed;
    private int starts;
    private int keyspaces;

    private SharedCluster(String name, ClusterSize size, Settings settings) {
        this.name = name;
        this.size = size;
        this.settings = settings;
    }

    /** The running cluster. The caller does not close it. */
    public LocalCluster cluster() {
        if (cluster == null) {
            starts++;
            cluster = LocalCluster.start(
                    "shared-" + name + "-" + ProcessHandle.current().pid() + "-" + starts, size, settings);
            awaitSettled();
            cluster.stores().forEach(store -> send(store, "GET", "/v1/keyspaces/default/kv", 200));
        }
        return cluster;
    }

    /** Creates an empty keyspace without a quota, and returns its name. */
    public String keyspace() {
        keyspaces++;
        String keyspace = "test-" + keyspaces;
        send(cluster().stores().getFirst(), "PUT", "/v1/keyspaces/" + keyspace + "?quota_bytes=0", 200);
        return keyspace;
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        if (cluster != null) {
            awaitSettled();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (cluster == null) {
            return;
        }
        List<ServerProcess> dead = cluster.processes().stream()
                .filter(process -> !process.isAlive())
                .toList();
        failed |= context.getExecutionException().isPresent() || !dead.isEmpty();
        dead.forEach(ServerProcess::start);
        cluster.processes().stream().filter(process -> !process.isRunning()).forEach(ServerProcess::thaw);
        assertThat(dead)
                .as("logs of processes that ended during the test")
                .extracting(ServerProcess::log)
                .isEmpty();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (cluster == null) {
            return;
        }
        boolean reusable = false;
        try {
            if (!failed && context.getExecutionException().isEmpty()) {
                cluster.checkLogs();
                cluster.processes().forEach(cluster::awaitReady);
                deleteData();
                reusable = true;
            }
        } finally {
            if (!reusable) {
                LocalCluster discarded = cluster;
                cluster = null;
                failed = false;
                discarded.close();
            }
        }
    }

    private void awaitSettled() {
        cluster.processes().forEach(cluster::awaitReady);
        cluster.awaitPreferredLeaders();
    }

    private void deleteData() {
        ServerProcess store = cluster.stores().getFirst();
        for (String keyspace : send(store, "GET", "/v1/keyspaces", 200).json().findValuesAsText("name")) {
            if (!keyspace.equals("default")) {
                send(store, "DELETE", "/v1/keyspaces/" + keyspace, 204, 404);
            }
        }
        // With several shards, the keyspace default has other keys than /v1/kv.
        send(store, "DELETE", "/v1/kv?all=true", 200);
        send(store, "DELETE", "/v1/keyspaces/default/kv?all=true", 200);
    }

    /** Repeats a request until it has one of these statuses, since an election may be in progress. */
    private static Http.Response send(ServerProcess store, String method, String path, Integer... statuses) {
        Http http = new Http(store.ports().url(), "");
        return Awaitility.await(method + " " + path)
                .atMost(LocalCluster.WAIT_MAX)
                .pollDelay(Duration.ZERO)
                .until(() -> http.send(method, path, ""), response -> List.of(statuses)
                        .contains(response.status()));
    }
}
