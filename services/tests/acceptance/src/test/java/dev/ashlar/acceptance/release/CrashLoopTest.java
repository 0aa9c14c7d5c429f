package dev.ashlar.acceptance.release;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Base64;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.etcd.HostClient;
import dev.ashlar.launch.Programs;

import static dev.ashlar.acceptance.release.MixedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/** The disk of a store of release 0.2.0 that runs out of memory on a committed deletion, at every start. */
@Tag("old-release")
class CrashLoopTest {
    private static final int KEYS = 50_000;
    private static final int KEYS_PER_TXN = 125;
    private static final String RANGE =
            "\"key\":\"%s\",\"range_end\":\"%s\"".formatted(base64("long/"), base64("long0"));

    private static final Settings OLD_RELEASE = new Settings() {
        @Override
        public void apply(String name, Map<String, String> environment) {
            Settings.ETCD.apply(name, environment);
        }

        @Override
        public Programs build() {
            return Release.V0_2.services();
        }
    };

    @Test
    void thisVersionOpensItWithTheSameHeap() throws IOException {
        try (LocalCluster cluster = LocalCluster.start("crash-loop", new ClusterSize(1, 1, 1), OLD_RELEASE)) {
            ServerProcess store = cluster.stores().getFirst();
            eventually("the first put", () -> call(store, "kv/put", keyOf("kept")));
            fill(store);
            deleteUntilTheCrash(cluster, store);
            // Closing the cluster checks the logs for errors, and only this version's must be free of them.
            Files.move(store.log(), store.log().resolveSibling("old-release.log"));

            store.startFrom(Programs.find());

            cluster.awaitReady(store);
            eventually("a put", () -> call(store, "kv/put", keyOf("new")));
            assertThat(count(store, keyOf("kept"))).isEqualTo(1);
            assertThat(count(store, "{" + RANGE + ",\"count_only\":true}")).isZero();
        }
    }

    private static void fill(ServerProcess store) {
        for (int first = 0; first < KEYS; first += KEYS_PER_TXN) {
            String puts = IntStream.range(first, first + KEYS_PER_TXN)
                    .mapToObj(i -> "{\"request_put\":" + keyOf("long/%06d".formatted(i) + "k".repeat(489)) + "}")
                    .collect(Collectors.joining(","));
            call(store, "kv/txn", "{\"success\":[" + puts + "]}");
        }
    }

    private static void deleteUntilTheCrash(LocalCluster cluster, ServerProcess store) {
        try {
            new HostClient("localhost").call(store.etcdPort(), "kv/deleterange", "{" + RANGE + "}");
        } catch (UncheckedIOException | NoSuchElementException connectionLost) {
            // The store has ended before its response.
        }
        cluster.await("the crash", () -> store.logContains("OutOfMemoryError"));
        store.kill();
    }

    private static int count(ServerProcess store, String range) {
        return call(store, "kv/range", range).path("count").asInt();
    }

    private static JsonNode call(ServerProcess store, String path, String body) {
        JsonNode response = new HostClient("localhost").call(store.etcdPort(), path, body);
        assertThat(response.has("header")).as("%s", response).isTrue();
        return response;
    }

    private static String keyOf(String key) {
        return "{\"key\":\"" + base64(key) + "\"}";
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
