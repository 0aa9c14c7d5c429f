package dev.ashlar.acceptance.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.etcd.HostClient;

import static org.assertj.core.api.Assertions.assertThat;

/** One team's mistake, and one team's unfinished restore, beside another team. The recipes are those of the guide. */
@Tag("faults")
class OneKeyspaceTest {
    /** Each character stands for one byte, so the first key is not UTF-8. */
    private static final Map<String, String> DELETED =
            Map.of("app/\377\376", "binary", "app/" + "k".repeat(2_000), "long", "app/large", "v".repeat(1_572_800));

    @TempDir
    private static Path directory;

    private static ArchivedCluster archived;

    @BeforeAll
    static void start() throws IOException {
        archived = ArchivedCluster.start("one-keyspace", ClusterSize.ONE_COORDINATOR, directory, Map.of());
        archived.startArchiver();
        archived.awaitArchived();
        http().send("PUT", "/v1/keyspaces/team-b", "");
    }

    @AfterAll
    static void stop() {
        if (archived != null) {
            archived.close();
        }
    }

    @Test
    void aPrefixAndAKeyspaceReturnAlone() throws IOException {
        fillTeamA();
        put("team-b", "app/other", "1", 0);
        JsonNode saved = range("team-a");
        long beforeMs = archived.awaitArchived();
        archived.cluster.await("that target to pass", () -> System.currentTimeMillis() > beforeMs);
        List.of("team-a", "team-b")
                .forEach(team -> etcd(team, "kv/deleterange", Map.of("key", "AA==", "range_end", "AA==")));
        etcd("team-a", "lease/revoke", Map.of("ID", 2));
        put("team-a", "app/0", "newer", 0);

        Ran prefix = archived.runRecipe("### A prefix of a named keyspace", Instant.ofEpochMilli(beforeMs))
                .getLast();
        Ran whole = archived.runRecipe("### A whole keyspace", Instant.ofEpochMilli(beforeMs))
                .getLast();

        ends(prefix, 3, "may be released locks: 2", "too large for a transaction: app/hhh");
        ends(
                ashlar("restore", archived.file(), "--only-keyspace", "team-a", "--prefix", "app/", "--with-leased"),
                3,
                "its lease has ended: app/ended\\xff",
                "with its lease: app/leased",
                "restored 1 key,");
        Map<String, JsonNode> keys = new HashMap<>();
        range("team-a").forEach(key -> keys.put(key.path("key").asText(), key));
        assertThat(keys.size()).isEqualTo(saved.size() - 3);
        DELETED.forEach((key, value) ->
                assertThat(keys.get(base64(key)).path("value").asText()).isEqualTo(base64(value)));
        assertThat(keys.get(base64("app/0")).path("value").asText()).isEqualTo(base64("newer"));
        assertThat(keys.get(base64("app/leased")).path("lease").asInt()).isEqualTo(1);
        ends(ashlar("-k", "team-a", "export", "app/typed"), 0, "text/x-own");
        ends(whole, 0, "restored " + saved.size() + " keys");
        assertThat(range("team-a-old").equals(saved))
                .as("keys, revisions and leases")
                .isTrue();
        assertThat(range("team-b")).isEmpty();
        ends(ashlar("restore", archived.file(), "--only-keyspace", "team-a"), 3, "is not empty");
        ends(
                ashlar("restore", archived.file(), "--only-keyspace", "team-b", "--as", "team-a-old", "--resume"),
                3,
                "is not empty");
        for (ServerProcess store : archived.cluster.stores()) {
            etcd("team-a", "kv/deleterange", Map.of("key", base64("app/large")));
            ends(
                    AshlarCli.run(
                            store.ports().url(),
                            "restore",
                            archived.file(),
                            "--only-keyspace",
                            "team-a",
                            "--prefix",
                            "app/la"),
                    0,
                    "restored 1 key");
        }
    }

    @Test
    void defaultReturnsAlone() {
        ends(ashlar("put", "app/typed", "1", "--content-type", "text/x-own"), 0, "");
        put("default", "app/\377", "binary", 0);
        put("default", "app/large", "v".repeat(5_000), 0);
        JsonNode saved = range("default");
        ends(ashlar("put", "session", "1", "--ttl", "1h"), 0, "");
        http().send("PUT", "/v1/keyspaces/gone", "");
        Path file = directory.resolve("default.backup");
        ends(ashlar("backup", file), 0, "");
        http().send("DELETE", "/v1/keyspaces/gone", "");

        ends(ashlar("restore", file, "--only-keyspace", "default"), 3, "nothing was changed");
        ends(ashlar("restore", file, "--only-keyspace", "gone", "--as", "default"), 3, "nothing was changed");
        ends(ashlar("restore", file, "--only-keyspace", "default", "--as", "copy"), 0, "");
        assertThat(http().get("/v1/keyspaces/copy/kv?prefix=session")
                        .at("/items/0/expires_in_ms")
                        .asLong())
                .isBetween(1_800_000L, 3_600_000L);
        http().send("DELETE", "/v1/keyspaces/copy/kv/session", "").is(204);
        assertThat(range("copy")).isEqualTo(saved);
        assertThat(http().get("/v1/keyspaces/copy/kv").toString()).contains("text/x-own");

        etcd("default", "kv/deleterange", Map.of("key", "AA==", "range_end", "AA=="));
        ends(ashlar("restore", file, "--only-keyspace", "default", "--prefix", ""), 0, "restored 4 keys");
        assertThat(http().get("/v1/kv").toString()).contains("text/x-own", "expires_in_ms");

        long etag = http().get("/v1/kv").at("/items/0/revision").asLong();
        etcd("default", "kv/deleterange", Map.of("key", "AA==", "range_end", "AA=="));
        try (Stream<String> watch = http().lines("/v1/watch")) {
            ends(ashlar("restore", file, "--only-keyspace", "default"), 0, "restored 3 keys");
            assertThat(watch.limit(50).anyMatch("event: resync"::equals)).isTrue();
        }
        JsonNode keys = http().get("/v1/kv");
        assertThat(keys.toString()).contains("text/x-own", "expires_in_ms");
        assertThat(keys.at("/items/0/revision").asLong()).isGreaterThan(etag);
        assertThat(http().get("/v1/history?key=app/large").path("items"))
                .as("a row alone has restored the key")
                .isEmpty();
        assertThat(range("default")).containsAll(saved);
        assertThat(http().get("/v1/keyspaces").toString()).doesNotContain("gone");
    }

    @Test
    void aPrefixReturnsIntoAKeyspaceWithLogins() {
        http().send("PUT", "/v1/keyspaces/locked", "");
        put("locked", "a/1", "1", 0);
        http().send("PUT", "/v1/keyspaces/locked/kv/a/typed", "1", "Content-Type", "text/x-own");
        Path file = directory.resolve("locked.backup");
        ends(ashlar("backup", file), 0, "");
        etcd("locked", "kv/deleterange", Map.of("key", "AA==", "range_end", "AA=="));
        List.of("root", "guest")
                .forEach(user -> etcd("locked", "auth/user/add", Map.of("name", user, "password", "p:w")));
        etcd("locked", "auth/user/grant", Map.of("user", "root", "role", "root"));
        Function<String, Ran> restoreAs =
                user -> ashlar("restore", file, "--only-keyspace", "locked", "--prefix", "a/", "--user", user);
        assertThat(restoreAs.apply("root:p:w").output()).contains("leave --user out");
        etcd("locked", "auth/enable", Map.of());

        assertThat(ashlar("restore", file, "--only-keyspace", "locked", "--prefix", "a/")
                        .output())
                .contains("add --user");
        assertThat(restoreAs.apply("root:wrong").output()).contains("is wrong");
        assertThat(restoreAs.apply("guest:p:w").output()).contains("may not read and write");
        ends(restoreAs.apply("root:p:w"), 0, "restored 2 keys", "without its content type: a/typed");
        ends(restoreAs.apply("root:p:w"), 0, "2 already existed");
        // Its logins would refuse the backups of the other tests.
        http().send("DELETE", "/v1/keyspaces/locked", "").is(204);
    }

    private static void fillTeamA() {
        http().send("PUT", "/v1/keyspaces/team-a", "");
        DELETED.forEach((key, value) -> put("team-a", key, value, 0));
        IntStream.range(0, 70).forEach(i -> put("team-a", "app/" + i, "old", 0));
        List.of(1, 2).forEach(id -> etcd("team-a", "lease/grant", Map.of("ID", id, "TTL", 3_600)));
        put("team-a", "app/leased", "1", 1);
        put("team-a", "app/ended\377", "1", 2);
        put("team-a", "app/" + "h".repeat(900_000), "1", 0);
        put("team-a", "outside", "1", 0);
        ends(ashlar("-k", "team-a", "put", "app/typed", "1", "--content-type", "text/x-own"), 0, "");
    }

    @Test
    void anUnfinishedRestoreStopsNeitherTheArchiveNorTheBackupsOfOthers() throws IOException {
        http().send("PUT", "/v1/keyspaces/stuck", "");
        http().send("POST", "/v1/keyspaces/stuck/rows?backup=b", "").is(204);
        try {
            put("team-b", "order", "acknowledged", 0);
            archived.awaitArchived();

            ends(archived.recover("latest"), 3, "--exclude-keyspaces stuck");
            ends(archived.recover("latest", "--exclude-keyspaces", "stuck"), 0, "lacks the keyspace stuck");
            ends(
                    ashlar("-k", "team-b", "export", "--from", archived.file()),
                    0,
                    "acknowledged",
                    "lacks the keyspace stuck");
            for (ServerProcess store : archived.cluster.stores()) {
                Path file = directory.resolve(store.name() + ".backup");
                ends(AshlarCli.run(store.ports().url(), "backup", file), 3, "--exclude-keyspaces stuck");
                ends(
                        AshlarCli.run(store.ports().url(), "backup", file, "--exclude-keyspaces", "stuck"),
                        0,
                        ": partial,");
            }
        } finally {
            http().send("DELETE", "/v1/keyspaces/stuck", "");
        }
    }

    private static void ends(Ran ran, int exit, String... output) {
        assertThat(ran.output()).contains(output);
        assertThat(ran.exit()).as(ran.output()).isEqualTo(exit);
    }

    private static Ran ashlar(Object... arguments) {
        return AshlarCli.run(archived.cluster, arguments);
    }

    private static Http http() {
        return new Http(archived.cluster.stores().getFirst().ports().url(), "");
    }

    private static void put(String keyspace, String key, String value, int lease) {
        etcd(keyspace, "kv/put", Map.of("key", base64(key), "value", base64(value), "lease", lease));
    }

    private static JsonNode range(String keyspace) {
        return etcd(keyspace, "kv/range", Map.of("key", "AA==", "range_end", "AA=="))
                .path("kvs");
    }

    private static JsonNode etcd(String keyspace, String path, Map<String, Object> body) {
        JsonNode response = new HostClient(keyspace)
                .call(
                        archived.cluster.stores().getFirst(),
                        path,
                        new ObjectMapper().valueToTree(body).toString());
        assertThat(response.has("header")).as("%s", response.path("message")).isTrue();
        return response;
    }

    private static String base64(String bytes) {
        return Base64.getEncoder().encodeToString(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }
}
