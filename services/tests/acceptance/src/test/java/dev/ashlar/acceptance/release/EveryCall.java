package dev.ashlar.acceptance.release;

import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.JsonNode;

import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.etcd.HostClient;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * One call of each kind that may need the leader, in both APIs, all through one store and without retries. The random load
 * goes to another store after a 503, so it would not notice a store that cannot reach a leader of the other version.
 *
 * <p>Values of {@code /v1/kv} are numbers, which the watches of the load expect.
 */
final class EveryCall {
    /** The keyspace of the calls of etcd's API. */
    static final String KEYSPACE = "team";

    /** Keys of a batch: enough to lie in every shard. */
    private static final int ITEMS = 12;

    private final ServerProcess store;
    private final Http http;
    private final HostClient etcd;
    private final String name;

    /** @param name for keys and locks; not used before */
    EveryCall(ServerProcess store, String token, String name) {
        this.store = store;
        this.http = new Http(store.ports().url(), token);
        this.etcd = new HostClient(KEYSPACE + ".ashlar", token);
        this.name = name;
    }

    /** Throws an {@link AssertionError} at the first wrong response. */
    void check() {
        singleKeys();
        keyspaceOverHttp();
        transactions();
        batchesAndRanges();
        locks();
        etcdKeys();
        etcdLeases();
        assertThat(http.get("/v1/keyspaces").findValuesAsText("name")).contains(KEYSPACE);
    }

    private void singleKeys() {
        String key = "/v1/kv/" + name;
        JsonNode first = http.send("PUT", key, "1").is(201).json().get("revision");
        http.send("PUT", key, "2", "If-None-Match", "*").is(412);
        String[] once = {"If-Match", "\"" + first + "\"", "Idempotency-Key", name, "Content-Type", "text/x-number"};
        JsonNode second = http.send("PUT", key + "?ttl=1h", "3", once).is(200).json();
        assertThat(http.send("PUT", key + "?ttl=1h", "3", once).is(200).json()).isEqualTo(second);
        // The leader serves the read of a key with a ttl.
        assertThat(http.send("GET", key, "").is(200).body()).isEqualTo("3");
        JsonNode listed = http.get("/v1/kv?limit=1&prefix=" + name).at("/items/0");
        assertThat(listed.path("content_type").asText()).isEqualTo("text/x-number");
        assertThat(listed.path("expires_in_ms").asLong()).isBetween(1L, 3_600_000L);
        assertThat(http.get("/v1/history?key=" + name).get("items")).hasSize(2);
        http.send("DELETE", key, "", "If-Match", "\"" + first + "\"").is(412);
        http.send("DELETE", key, "").is(204);
        http.send("DELETE", key, "").is(404);
        http.send("GET", key, "").is(404);
    }

    /** Until {@code finalize}, a store of either version refuses the ttl. {@link FinalizeTest} tells the two apart. */
    private void keyspaceOverHttp() {
        String key = "/v1/keyspaces/" + KEYSPACE + "/kv/http/" + name;
        http.send("PUT", key, "1").is(201);
        Http.Response withTtl = http.send("PUT", key + "?ttl=1s", "2");
        if (withTtl.status() != 200) {
            assertThat(withTtl.body()).containsAnyOf("ashlar finalize", "cannot have a ttl");
            assertThat(http.send("GET", key, "").is(200).body()).isEqualTo("1");
        }
    }

    private void transactions() {
        String txn = """
                {"if": [{"key": "{NAME}a", "absent": true}],
                 "then": [{"op": "put", "key": "{NAME}a", "text": "4"}, {"op": "put", "key": "{NAME}b", "text": "5"}],
                 "else": [{"op": "get", "key": "{NAME}b"}]}""".replace("NAME", name);
        assertThat(http.post("/v1/txn", txn).path("succeeded").asBoolean()).isTrue();
        assertThat(http.post("/v1/txn", txn).at("/results/0/value").asText()).isEqualTo(base64("5"));
    }

    private void batchesAndRanges() {
        String prefix = "batch/" + name + "/";
        http.post("/v1/batch", "{\"items\":[" + puts(prefix + "a", ",") + "]}");
        String stream = http.send("POST", "/v1/batch", puts(prefix + "b", "\n"), "Content-Type", "application/x-ndjson")
                .is(200)
                .body();
        assertThat(stream.lines().map(line -> Http.parse(line).path("status").asInt()))
                .hasSize(ITEMS)
                .containsOnly(201);
        assertThat(http.get("/v1/kv?prefix=" + prefix).get("items")).hasSize(2 * ITEMS);
        JsonNode range =
                http.send("DELETE", "/v1/kv?prefix=" + prefix, "").is(200).json();
        assertThat(range.path("deleted").asInt()).isEqualTo(2 * ITEMS);
    }

    private static String puts(String prefix, String separator) {
        return IntStream.range(0, ITEMS)
                .mapToObj(i -> "{\"op\":\"put\",\"key\":\"" + prefix + i + "\",\"text\":\"" + i + "\"}")
                .collect(Collectors.joining(separator));
    }

    private void locks() {
        String lock = "/v1/locks/%7B" + name + "%7Dlock";
        String key = "/v1/kv/%7B" + name + "%7Dstate";
        JsonNode token = http.post(lock, "{\"owner\":\"a\",\"ttl\":\"1h\"}").get("fencing_token");
        String[] fence = {"Ashlar-Fencing", "{" + name + "}lock=" + token};
        http.send("POST", lock, "{\"owner\":\"b\",\"wait\":\"10ms\"}").is(409);
        assertThat(http.get(lock).get("fencing_token")).isEqualTo(token);
        assertThat(http.get("/v1/locks?prefix=%7B" + name + "%7D").findValues("fencing_token"))
                .containsExactly(token);
        http.send("PUT", key, "6", fence).is(201);
        http.send("DELETE", lock, "{\"owner\":\"a\"}").is(204);
        http.send("PUT", key, "7", fence).is(412);
    }

    private void etcdKeys() {
        String key = "\"key\":\"" + base64(name) + "\"";
        String one = base64("one");
        String two = base64("two");
        etcd("kv/put", "{%s,\"value\":\"%s\"}".formatted(key, one));
        String txn = """
                {"compare": [{%1$s, "target": "VALUE", "value": "%2$s"}],
                 "success": [{"request_put": {%1$s, "value": "%3$s"}}], "failure": [{"request_range": {%1$s}}]}""".formatted(key, one, two);
        assertThat(etcd("kv/txn", txn).path("succeeded").asBoolean()).isTrue();
        assertThat(etcd("kv/txn", txn).findValuesAsText("value")).isEqualTo(List.of(two));
        JsonNode deleted = etcd("kv/deleterange", "{" + key + ",\"prev_kv\":true}");
        assertThat(deleted.at("/prev_kvs/0/value").asText()).isEqualTo(two);
        etcd("kv/compaction", "{\"revision\":" + deleted.at("/header/revision") + "}");
        // An error of the leader keeps its text on the way through this store.
        assertThat(etcd.call(store.etcdPort(), "kv/put", "{" + key + ",\"lease\":\"404\"}")
                        .path("message")
                        .asText())
                .isEqualTo("etcdserver: requested lease not found");
    }

    private void etcdLeases() {
        String key = "\"key\":\"" + base64(name + "/leased") + "\"";
        JsonNode id = etcd("lease/grant", "{\"TTL\":3600}").get("ID");
        etcd("kv/put", "{" + key + ",\"lease\":" + id + "}");
        assertThat(etcd("lease/keepalive", "{\"ID\":" + id + "}").path("TTL").asInt())
                .isEqualTo(3600);
        JsonNode left = etcd("lease/timetolive", "{\"ID\":" + id + ",\"keys\":true}");
        assertThat(left.path("TTL").asInt()).isBetween(1, 3600);
        assertThat(left.path("keys")).hasSize(1);
        assertThat(etcd("lease/leases", "{}").findValues("ID")).contains(id);
        JsonNode held = etcd("lock/lock", "{\"name\":\"" + base64(name + "/lock") + "\",\"lease\":" + id + "}");
        etcd("lock/unlock", "{\"key\":" + held.get("key") + "}");
        etcd("lease/revoke", "{\"ID\":" + id + "}");
        assertThat(etcd("kv/range", "{" + key + "}").path("kvs")).isEmpty();
    }

    private JsonNode etcd(String path, String body) {
        JsonNode response = etcd.call(store.etcdPort(), path, body);
        JsonNode result = response.has("result") ? response.get("result") : response;
        assertThat(result.has("header"))
                .as("%s at %s: %s", path, store.name(), response)
                .isTrue();
        return result;
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }
}
