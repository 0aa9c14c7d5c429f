package dev.ashlar.acceptance.release;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;

import static org.assertj.core.api.Assertions.assertThat;

/** A store whose limit on values was lowered after a backup: the limit holds for clients, and not for restores. */
@Tag("release")
class ValueLimitTest {
    private static final String AT_LIMIT = "v".repeat(1_000);
    private static final String LARGE = AT_LIMIT + "v";
    private static final String TEAM = "/v1/keyspaces/team";

    @TempDir
    static Path directory;

    private static LocalCluster cluster;
    private static ServerProcess store;
    private static Http http;

    @BeforeAll
    static void backUpLargeValuesAndLowerTheLimit() {
        cluster = LocalCluster.start("value-limit", new ClusterSize(1, 1, 1), Settings.ETCD);
        ServerProcess unlimited = cluster.stores().getFirst();
        http = new Http(unlimited.ports().url(), "");
        send("PUT", TEAM + "?retention=none", "", 200); // The last release reads no backup with a retention.
        send("PUT", "/v1/kv/saved/timed?ttl=1h", LARGE, 201);
        send("PUT", TEAM + "/kv/saved/typed", LARGE, 201, "Content-Type", "text/plain");
        assertThat(AshlarCli.run(http.url(), "backup", directory.resolve("backup"))
                        .exit())
                .isZero();

        unlimited.kill();
        store = unlimited.with(Map.of("ASHLAR_VALUE_BYTES_MAX", "1000"));
        store.start();
        cluster.awaitReady(store);
    }

    @AfterAll
    static void stop() {
        store.kill();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v1", TEAM})
    void noRouteOfAClientStoresALargerValue(String scope) {
        String large = "{\"op\":\"put\",\"key\":\"large\",\"absent\":true,\"text\":\"" + LARGE + "\"}";
        String step = large.replace("\"absent\":true,", "");
        String fits = "{\"op\":\"put\",\"key\":\"fits\",\"text\":\"" + AT_LIMIT + "\"}";

        send("PUT", scope + "/kv/large", LARGE, 413);
        send("POST", scope + "/txn", "{\"then\":[" + step + "]}", 413);
        send("POST", scope + "/txn", "{\"then\":[" + fits + "],\"else\":[" + step + "]}", 413);
        send("GET", scope + "/kv/fits", "", 404);
        assertThat(statuses(send("POST", scope + "/batch", "{\"items\":[" + large + "," + fits + "]}", 207)))
                .containsExactly("413", "201");
        assertThat(statuses(send("POST", scope + "/batch", "{\"items\":[" + large + "]}", 207)))
                .containsExactly("413");
        assertThat(statuses(send("POST", scope + "/batch?restore=true", "{\"items\":[" + step + "]}", 207)))
                .as("a restore never overwrites")
                .containsExactly("413");
        assertThat(statuses(send("POST", scope + "/batch", large, 200, "Content-Type", "application/x-ndjson")))
                .containsExactly("413");

        send("GET", scope + "/kv/large", "", 404);
        send(
                "POST",
                scope + "/txn",
                "{\"if\":[{\"key\":\"a\",\"text\":\"" + LARGE + "\"}],\"else\":[" + fits + "]}",
                200);
    }

    @ParameterizedTest(name = "by the command line of the last release: {0}")
    @ValueSource(booleans = {false, true})
    void restoresWriteLargerValues(boolean isOld) throws Exception {
        send("DELETE", "/v1/kv?prefix=saved/", "", 200);
        send("DELETE", TEAM + "/kv?prefix=saved/", "", 200);
        restore(isOld, "--only-keyspace", "default", "--prefix", "saved/");
        restore(isOld, "--only-keyspace", "team", "--prefix", "saved/");
        assertRestored();

        send("DELETE", "/v1/kv?all=true", "", 200);
        send("DELETE", TEAM, "", 204);
        restore(isOld);
        assertRestored();
    }

    private static void assertRestored() {
        assertThat(send("GET", "/v1/kv/saved/timed", "", 200).body()).isEqualTo(LARGE);
        assertThat(send("GET", TEAM + "/kv/saved/typed", "", 200).body()).isEqualTo(LARGE);
    }

    private static void restore(boolean isOld, String... options) throws Exception {
        List<String> words = new ArrayList<>(List.of("-e", http.url(), "--timeout", "2m", "restore"));
        words.add(directory.resolve("backup").toString());
        words.addAll(List.of(options));
        AshlarCli.Ran ran = isOld ? Release.LAST.run(words) : AshlarCli.run(http.url(), words.toArray());
        assertThat(ran.exit()).as(ran.output()).isZero();
    }

    private static List<String> statuses(Http.Response batch) {
        return batch.json().findValuesAsText("status");
    }

    private static Http.Response send(String method, String path, String body, int status, String... headers) {
        return http.send(method, path, body, headers).is(status);
    }
}
