package dev.ashlar.acceptance.etcd;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.api.TlsFiles;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Real programs move from a stock etcd while they run, as docs/import.md describes it for an address that can be
 * switched. Each test prints its pauses.
 */
@Tag("programs")
class MigrateProgramsTest {
    private static final int OBJECTS = 3_000;
    private static final int CREATORS = 8;
    private static final int OBJECTS_EACH_STEP = 30;
    /** Patroni demotes a primary that has not reached the store for {@code retry_timeout}, which a busy machine must not cause. */
    private static final String TIMES = "{ttl: 60, loop_wait: 2, retry_timeout: 25}";

    private static final String LEADER_KEY = "{\"key\":\"" + EtcdCluster.base64("/service/shop/leader") + "\"}";

    @TempDir
    private Path directory;

    @Test
    void anApiServerKeepsItsResourceVersionsAndItsWatch() throws Exception {
        Guide.program("KUBE_APISERVER");
        TlsFiles.makeCertificates(directory.resolve("certs"));
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                LocalCluster cluster =
                        EtcdCluster.start("migrate-kubernetes").finalized().cluster();
                StockEtcd etcd = new StockEtcd(directory.resolve("etcd"), "migrate-kubernetes/etcd");
                EndpointSwitch endpoint = new EndpointSwitch();
                // Without its cache, the watch of a client is a watch of the store, and a resumed one needs its
                // history.
                ApiServer server = new ApiServer(
                        directory.resolve("certs"),
                        List.of("--etcd-servers=http://" + endpoint.address(), "--watch-cache-sizes=configmaps#0"),
                        "migrate-kubernetes")) {
            endpoint.leadTo(etcd.port());
            server.start(cluster);
            createObjects(server, threads);
            Runnable goesOn = () -> {
                int goal = server.created.size() + OBJECTS_EACH_STEP;
                cluster.await("more objects", () -> server.created.size() >= goal);
            };
            String first = server.list().at("/metadata/resourceVersion").asText();
            Future<?> watch = threads.submit(() -> server.watch(first));
            Future<?> writer = threads.submit(server::write);

            int seenAtEtcd;
            try (RunningMigration migration =
                    new RunningMigration(directory, cluster.stores().getFirst(), etcd)) {
                migration.awaitReady();
                goesOn.run();
                seenAtEtcd = server.versions.size();
                goesOn.run();
                long start = cutOver(migration, endpoint, cluster.stores().getLast(), etcd);
                int before = server.created.size();
                cluster.await("the next object", () -> server.created.size() > before);
                printSince(start, "until kube-apiserver wrote again");
            }
            goesOn.run();
            server.stopWriting();
            writer.get();
            cluster.await("the last event", () -> server.watched.contains(server.created.getLast()));

            assertThat(server.watched).as("the watch that stayed open").isEqualTo(server.created);
            assertThat(server.versions).isSorted().doesNotHaveDuplicates();

            server.kill();
            watch.cancel(true);
            String last = Long.toString(server.versions.get(seenAtEtcd - 1));
            server.watched.clear();
            server.start(cluster);
            Future<?> resumed = threads.submit(() -> server.watch(last));
            cluster.await("the last event again", () -> server.watched.contains(server.created.getLast()));

            assertThat(server.watched)
                    .as("a watch that resumes at a resource version of etcd")
                    .isEqualTo(server.created.subList(seenAtEtcd, server.created.size()));
            assertThat(server.list().path("items")).hasSize(OBJECTS + server.created.size());
            resumed.cancel(true);
        }
    }

    @Test
    void patroniKeepsItsLeaderLock() throws Exception {
        Guide.program("PATRONI");
        try (LocalCluster cluster =
                        EtcdCluster.start("migrate-patroni").finalized().cluster();
                StockEtcd etcd = new StockEtcd(directory.resolve("etcd"), "migrate-patroni/etcd");
                EndpointSwitch endpoint = new EndpointSwitch();
                PatroniMember first = member("first", endpoint);
                PatroniMember second = member("second", endpoint)) {
            ServerProcess store = cluster.stores().getLast();
            endpoint.leadTo(etcd.port());
            first.start();
            cluster.await("a primary", () -> first.is("primary"));
            second.start();
            cluster.await("a replica", () -> second.is("replica"));
            JsonNode lock = leaderKey(etcd.port());

            try (RunningMigration migration =
                    new RunningMigration(directory, cluster.stores().getFirst(), etcd)) {
                migration.awaitReady();
                long start = cutOver(migration, endpoint, store, etcd);
                long before = first.renewals();
                cluster.await("a renewal of the lock", () -> first.renewals() > before);
                printSince(start, "until Patroni renewed its lock");
            }
            long goal = first.renewals() + 3;
            cluster.await("further renewals", () -> first.renewals() >= goal);

            assertThat(leaderKey(store.etcdPort()))
                    .as("the lock, with its lease and revisions")
                    .isEqualTo(lock);
            assertThat(first.log()).doesNotContain("demot");
            assertThat(second.log()).doesNotContain("promot");
            assertThat(first.sql("select timeline_id from pg_control_checkpoint()"))
                    .isEqualTo("1");
            cluster.await("both roles as before", () -> first.is("primary") && second.is("replica"));
        }
    }

    /** Returns when the writers were cut off, by {@link System#nanoTime}. */
    private long cutOver(RunningMigration migration, EndpointSwitch endpoint, ServerProcess store, StockEtcd etcd)
            throws Exception {
        long start = System.nanoTime();
        endpoint.cutOff();
        if (migration.cutOver() != 0) {
            // etcd can commit a write after its connection is closed. The operator then repeats the command.
            assertThat(migration.output()).contains("etcd has moved on", "Repeat the command");
            try (RunningMigration again = new RunningMigration(directory, store, etcd)) {
                again.awaitReady();
                assertThat(again.cutOver()).as(again.output()).isZero();
            }
        }
        endpoint.leadTo(store.etcdPort());
        printSince(start, "without a store");
        return start;
    }

    private static void printSince(long start, String what) {
        System.out.println("write pause: " + (System.nanoTime() - start) / 1_000_000 + " ms " + what);
    }

    private static void createObjects(ApiServer server, ExecutorService threads) throws Exception {
        List<Future<?>> creators = new ArrayList<>();
        for (int creator = 0; creator < CREATORS; creator++) {
            String prefix = "early-" + creator + "-";
            creators.add(threads.submit(() -> {
                for (int i = 0; i < OBJECTS / CREATORS; i++) {
                    assertThat(server.create(prefix + i)).isEqualTo(201);
                }
                return null;
            }));
        }
        for (Future<?> creator : creators) {
            creator.get();
        }
    }

    private PatroniMember member(String name, EndpointSwitch endpoint) throws Exception {
        // Without use_proxies Patroni would take the addresses of the members in place of this one.
        String settings = "etcd3: {hosts: '" + endpoint.address() + "', use_proxies: true}\n";
        return new PatroniMember(directory, name, settings, TIMES, "migrate-patroni");
    }

    private static JsonNode leaderKey(int port) {
        JsonNode key =
                new HostClient("127.0.0.1").call(port, "kv/range", LEADER_KEY).at("/kvs/0");
        assertThat(key.has("lease")).as(key.toString()).isTrue();
        return key;
    }
}
