package dev.ashlar.acceptance.release;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.cluster.Unavailable;
import dev.ashlar.acceptance.etcd.HostClient;
import dev.ashlar.cli.dev.PortPlan;
import dev.ashlar.launch.Programs;

import static dev.ashlar.acceptance.release.MixedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/** Old data and new shards serve no client before they have data format 4, and open by themselves. */
@Tag("release")
class MigrationGateTest {
    private static final HostClient ETCD = new HostClient("127.0.0.1");
    private static final String KEY = "{\"key\":\"YQ==\"}";

    @TempDir
    Path directory;

    @Test
    void aStoreThatIsDownOrLacksSpaceKeepsTheClusterClosedUntilTheCure() throws IOException {
        Archive archive = Archive.unpack("format2", directory);
        PortPlan ports = new PortPlan(archive.portOffset());
        try (LocalCluster cluster =
                LocalCluster.open("gate", archive.size(), archive.data(), ports::of, Settings.ETCD)) {
            ServerProcess last = cluster.stores().getLast();
            last.kill();

            checkClosed(cluster, "down or run an older version: store-2", "Start them with this version");

            try (ServerProcess full = last.with(Map.of("ASHLAR_MIN_FREE_BYTES", Long.toString(1L << 50)))) {
                full.start();

                checkClosed(cluster, "free disk space, and these stores have less: store-2", "Grow their volumes");
                assertThat(full.terminate())
                        .as("the safe stop of a closed store")
                        .isNotEqualTo(ServerProcess.KILLED);
            }
            for (ServerProcess process : cluster.processes()) {
                assertThat(process.dataDir().resolve("disk"))
                        .as("the way back")
                        .content()
                        .contains("format=2");
            }
            assertThat(cluster.stores()).noneMatch(store -> store.logContains("ready: the replicas here"));

            last.start();

            cluster.stores().forEach(cluster::awaitReady);
            Unavailable.retry("the keys", new StoredKeys(http(last), archive.expected())::checkOpened);
            eventually("the status", () -> AshlarCli.run(cluster, "status", "--check")
                    .ends(0));
        }
    }

    /** Each version leads the first entries of a shard, and follows those of the other version. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewClusterOfBothVersionsOpens(boolean isCoordinatorOld) {
        Settings settings = (name, environment) -> {
            Settings.ETCD.apply(name, environment);
            Checksums.LOGGED.apply(name, environment);
        };
        try (LocalCluster cluster = LocalCluster.start(
                "gate-mixed-" + isCoordinatorOld, new ClusterSize(3, 1, 3), settings, started -> started.processes()
                        .forEach(ServerProcess::kill))) {
            for (ServerProcess process : cluster.processes()) {
                boolean isOld =
                        process.isStore() ? process.name().equals("store-0") != isCoordinatorOld : isCoordinatorOld;
                cluster.loseDisk(process);
                process.startFrom(isOld ? Release.LAST.services() : Programs.find());
            }

            cluster.processes().forEach(cluster::awaitReady);

            for (ServerProcess store : cluster.stores()) {
                IntStream.range(0, 12)
                        .forEach(i -> Unavailable.retry("a put", () -> http(store)
                                .post(
                                        "/v1/txn",
                                        "{\"then\":[{\"op\":\"put\",\"key\":\"k" + i + "\",\"value\":\"YQ==\"}]}")));
                eventually("a put of etcd's API", () -> assertThat(
                                ETCD.call(store.etcdPort(), "kv/put", KEY).toString())
                        .contains("revision"));
            }
            Checksums.checkNext(cluster);
        }
    }

    /** Of the two stores, one leads each shard and the other forwards. */
    private static void checkClosed(LocalCluster cluster, String cause, String cure) {
        for (ServerProcess store : cluster.stores().subList(0, 2)) {
            for (String request : List.of(
                    "PUT /v1/kv/a",
                    "GET /v1/kv/a",
                    "GET /v1/kv/a?consistency=stale",
                    "GET /v1/kv?prefix=a",
                    "GET /v1/locks/a",
                    "GET /v1/watch?key=a",
                    "GET /v1/keyspaces/default/kv/a",
                    "PUT /v1/keyspaces/team")) {
                String[] words = request.split(" ", 2);
                eventually(request, () -> assertThat(
                                http(store).send(words[0], words[1], "").is(503).body())
                        .contains(cause, cure));
            }
            for (String call : List.of("kv/put", "kv/range")) {
                eventually(call, () -> assertThat(
                                ETCD.call(store.etcdPort(), call, KEY).toString())
                        .contains("\"code\":14", cause, cure));
            }
        }
        eventually("the status", () -> assertThat(
                        AshlarCli.run(cluster, "status", "--check").ends(1))
                .contains("health unavailable", cause, cure));
    }

    private static Http http(ServerProcess process) {
        return new Http(process.ports().url(), "");
    }
}
