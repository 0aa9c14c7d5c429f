package dev.ashlar.acceptance.release;

import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.etcd.EtcdLoad;
import dev.ashlar.acceptance.history.History;
import dev.ashlar.acceptance.history.HistoryCheck;
import dev.ashlar.acceptance.workload.Workload;
import dev.ashlar.common.disk.DataDirectory;
import dev.ashlar.launch.Programs;

import static dev.ashlar.acceptance.release.MixedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Data of release 0.1.0, in one shard, is migrated under load while the leader and a follower are killed. Afterwards
 * every key is as it was, the recorded histories are linearizable, and the checksums of the replicas agree.
 */
@Tag("old-release")
class MigrationUnderFaultsTest {
    private static final long DATA_BYTES = Long.getLong("ashlar.migration.mib", 16) << 20;

    /** Enough for about 120 steps, so that the kills fall into the migration. */
    private static final int KEYS = 60_000;

    private static final int BATCH_BYTES = 2 << 20;
    private static final long SEED = 37;

    private final History history = new History();

    /** With etcd's API, the release has mirrored each key. Without it, the migration copies the values. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aMigrationSurvivesKills(boolean hasEtcd) throws Exception {
        try (LocalCluster cluster =
                LocalCluster.start("migration-" + hasEtcd, ClusterSize.ONE_COORDINATOR, settings(hasEtcd))) {
            Http store = http(cluster.stores().getFirst());
            Http coordinator = http(cluster.coordinators().getFirst());
            fill(store);
            long before = digest(store);
            for (ServerProcess process : cluster.processes()) {
                process.kill();
                process.startFrom(Programs.find());
            }
            cluster.processes().forEach(cluster::awaitReady);
            cluster.awaitLeaders();

            List<String> urls =
                    cluster.stores().stream().map(each -> each.ports().url()).toList();
            List<String> keys = List.of("a/1", "a/2", "z/1", "z/2");
            try (EtcdLoad etcd = hasEtcd ? new EtcdLoad(cluster, "", 50) : null;
                    Workload _ = new Workload(urls, history, new AtomicLong(), keys, 2, SEED)) {
                ServerProcess leader = cluster.leaderOf("data/0");
                ServerProcess follower =
                        cluster.stores().get(leader == cluster.stores().getFirst() ? 1 : 0);
                eventually("finalize", () -> coordinator.post("/v1/finalize", ""));
                killDuringMigration(cluster, follower);
                killDuringMigration(cluster, leader);
                awaitEnd(cluster);
                if (hasEtcd) {
                    etcd.stopAndCheck();
                }
            }

            assertThat(HistoryCheck.of(history, 1).problems()).isEmpty();
            eventually("all keys", () -> assertThat(digest(store)).isEqualTo(before));
            Checksums.checkNext(cluster);
        }
    }

    private static Settings settings(boolean hasEtcd) {
        return new Settings() {
            @Override
            public void apply(String name, Map<String, String> environment) {
                if (name.startsWith("store-")) {
                    int port = ServerProcess.etcdPort(Integer.parseInt(environment.get("QUARKUS_HTTP_PORT")));
                    environment.put("ASHLAR_ETCD_PORT", Integer.toString(hasEtcd ? port : 0));
                }
                Checksums.LOGGED.apply(name, environment);
            }

            @Override
            public Programs build() {
                return Release.V0_1.services();
            }
        };
    }

    private static Http http(ServerProcess process) {
        return new Http(process.ports().url(), "");
    }

    private static void fill(Http store) {
        Random random = new Random(SEED);
        byte[] value = new byte[(int) (DATA_BYTES / KEYS)];
        StringBuilder batch = new StringBuilder();
        for (int i = 0; i < KEYS; i++) {
            random.nextBytes(value);
            batch.append("{\"op\":\"put\",\"key\":\"data/%d\",\"content_type\":\"x/%d\",\"value\":\"%s\"}\n"
                    .formatted(i, i % 7, Base64.getEncoder().encodeToString(value)));
            if (batch.length() >= BATCH_BYTES || i == KEYS - 1) {
                eventually("a batch", () -> assertThat(store.send(
                                        "POST", "/v1/batch", batch.toString(), "Content-Type", "application/x-ndjson")
                                .is(200)
                                .body())
                        .doesNotContain("\"code\""));
                batch.setLength(0);
            }
        }
    }

    /** Hash of all filled keys with their values, ETags and content types. */
    private static long digest(Http store) {
        long hash = 0;
        int keys = 0;
        String cursor = "";
        do {
            JsonNode page =
                    store.get("/v1/kv?prefix=data/&limit=10000" + (cursor.isEmpty() ? "" : "&cursor=" + cursor));
            for (JsonNode item : page.path("items")) {
                hash = 31 * hash + item.toString().hashCode();
                keys++;
            }
            cursor = page.path("cursor").asText("");
        } while (!cursor.isEmpty());
        assertThat(keys).isEqualTo(KEYS);
        return hash;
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
                    || format.path("format").asInt() == DataDirectory.FORMAT;
        });
        System.err.println("killing " + victim.name() + " at " + format(victim));
        victim.kill();
        // The next victim is killed before this one is back, so that the migration cannot end meanwhile.
        victim.startFrom(Programs.find());
    }

    /** Each wait is for the next progress, since a large shard takes longer than one wait may. */
    private static void awaitEnd(LocalCluster cluster) {
        for (ServerProcess store : cluster.stores()) {
            while (format(store).path("format").asInt() != DataDirectory.FORMAT) {
                JsonNode last = format(store);
                cluster.await(
                        "progress on " + store.name(),
                        () -> last.path("format").asInt() == DataDirectory.FORMAT
                                || !format(store).equals(last));
            }
        }
    }
}
