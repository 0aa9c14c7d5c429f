package dev.ashlar.acceptance.release;

import java.io.ByteArrayInputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.etcd.EtcdLoad;
import dev.ashlar.acceptance.history.History;
import dev.ashlar.acceptance.history.HistoryCheck;
import dev.ashlar.acceptance.workload.Workload;
import dev.ashlar.cli.dev.PortPlan;
import dev.ashlar.common.disk.DataDirectory;

import static dev.ashlar.acceptance.release.MixedCluster.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Data of release 0.1.0, in one shard, migrates by itself while clients retry, and the leader and a follower are
 * killed. Afterwards every key is as it was, the recorded histories are linearizable, and the checksums agree.
 * The 60,000 keys take about 120 steps, so that the kills fall into the migration.
 */
@Tag("release")
class MigrationUnderFaultsTest {
    private static final long SEED = 37;

    private final History history = new History();

    @TempDir
    Path directory;

    /** With etcd's API, the release has mirrored each key. Without it, the migration copies the values. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMigrationSurvivesKills(boolean hasEtcd) throws Exception {
        Archive archive = Archive.unpack(hasEtcd ? "keys-2d789bd5-etcd" : "keys-2d789bd5", directory);
        JsonNode expected = archive.expected();
        PortPlan ports = new PortPlan(archive.portOffset());
        try (LocalCluster cluster = LocalCluster.open(
                "migration-" + hasEtcd, archive.size(), archive.data(), ports::of, settings(hasEtcd))) {
            Http store = http(cluster.stores().getFirst());
            cluster.awaitLeaders();

            List<String> urls =
                    cluster.stores().stream().map(each -> each.ports().url()).toList();
            List<String> keys = List.of("a/1", "a/2", "z/1", "z/2");
            try (Workload _ = new Workload(urls, history, new AtomicLong(), keys, 2, SEED)) {
                ServerProcess leader = cluster.leaderOf("data/0");
                ServerProcess follower =
                        cluster.stores().get(leader == cluster.stores().getFirst() ? 1 : 0);

                killDuringMigration(cluster, follower);
                killDuringMigration(cluster, leader);
                awaitEnd(cluster);
                cluster.processes().forEach(cluster::awaitReady);
                cluster.await("a write", () -> history.all().stream().anyMatch(call -> call.writtenRevision() > 0));
            }
            // Afterwards, since the check of the watches must know the previous value of every key that changes.
            if (hasEtcd) {
                try (EtcdLoad etcd = new EtcdLoad(cluster, "", 50)) {
                    etcd.awaitWrites(20);
                    etcd.stopAndCheck();
                }
            }

            assertThat(HistoryCheck.of(history, 1).problems()).isEmpty();
            eventually("all keys", () -> checkKeys(store, expected));
            Checksums.checkNext(cluster);
        }
    }

    private static Settings settings(boolean hasEtcd) {
        return (name, environment) -> {
            if (name.startsWith("store-")) {
                int port = ServerProcess.etcdPort(Integer.parseInt(environment.get("QUARKUS_HTTP_PORT")));
                environment.put("ASHLAR_ETCD_PORT", Integer.toString(hasEtcd ? port : 0));
            }
            Checksums.LOGGED.apply(name, environment);
        };
    }

    private static Http http(ServerProcess process) {
        return new Http(process.ports().url(), "");
    }

    /** Compares all released keys, with their values, content types and revisions. */
    private static void checkKeys(Http store, JsonNode expected) {
        List<String> lines = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page =
                    store.get("/v1/kv?prefix=data/&limit=10000" + (cursor.isEmpty() ? "" : "&cursor=" + cursor));
            for (JsonNode item : page.path("items")) {
                lines.add(Stream.of("key", "value", "content_type", "revision")
                        .map(field -> item.path(field).asText())
                        .collect(joining(" ", "", "\n")));
            }
            cursor = page.path("cursor").asText("");
        } while (!cursor.isEmpty());
        assertThat(lines.size()).as("keys").isEqualTo(expected.get("keys").asInt());
        assertThat(new ByteArrayInputStream(String.join("", lines).getBytes(UTF_8)))
                .hasDigest("SHA-256", expected.get("sha256").asText());
    }

    /** What a store says of its replica's format; nothing while the store starts. */
    private static JsonNode format(ServerProcess store) {
        try {
            return http(store).get("/v1/cluster").path("shards").path(0).path("data");
        } catch (UncheckedIOException starting) {
            return Http.JSON.missingNode();
        }
    }

    private static void killDuringMigration(LocalCluster cluster, ServerProcess victim) {

        cluster.await("the migration to reach " + victim.name(), () -> {
            JsonNode format = format(victim);
            return format.path("migration").asText().endsWith("keys moved")
                    || format.path("format").asInt() == DataDirectory.FORMAT_AT_FIRST;
        });
        System.err.println("killing " + victim.name() + " at " + format(victim));
        victim.kill();
        // The next victim is killed before this one is back, so that the migration cannot end meanwhile.
        victim.start();
    }

    /** Each wait is for the next progress, since a large shard takes longer than one wait may. */
    private static void awaitEnd(LocalCluster cluster) {
        for (ServerProcess store : cluster.stores()) {
            while (format(store).path("format").asInt() != DataDirectory.FORMAT_AT_FIRST) {
                JsonNode last = format(store);
                cluster.await(
                        "progress on " + store.name(),
                        () -> last.path("format").asInt() == DataDirectory.FORMAT_AT_FIRST
                                || !format(store).equals(last));
            }
        }
    }
}
