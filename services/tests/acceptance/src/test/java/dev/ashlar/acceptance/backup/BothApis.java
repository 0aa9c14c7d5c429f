package dev.ashlar.acceptance.backup;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import com.fasterxml.jackson.databind.JsonNode;

import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.etcd.HostClient;

import static org.assertj.core.api.Assertions.assertThat;

/** Client of both APIs of one store. In a key or value of etcd's API, each character stands for one byte. */
record BothApis(ServerProcess store) {
    static final Map<String, Object> ALL_KEYS = Map.of("key", "AA==", "range_end", "AA==");

    Http http() {
        return new Http(store.ports().url(), "");
    }

    /** Puts a key through the HTTP API, and returns its ETag. */
    long put(String path, String value, String... headers) {
        Http.Response response = http().send("PUT", path, value, headers);
        response.is(response.status() == 201 ? 201 : 200);
        return response.json().path("revision").asLong();
    }

    /** Acquires a free lock, and returns its fencing token. */
    long lock(String name) {
        return http().post("/v1/locks/" + name, "{\"owner\":\"" + System.nanoTime() + "\",\"ttl\":\"1h\"}")
                .path("fencing_token")
                .asLong();
    }

    /** The items of all pages of a list. */
    List<JsonNode> list(String path) {
        List<JsonNode> items = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page = http().get(path + "?limit=1000&cursor=" + cursor);
            page.path("items").forEach(items::add);
            cursor = page.path("cursor").asText("");
        } while (!cursor.isEmpty());
        return items;
    }

    Map<String, JsonNode> keyspaces() {
        Map<String, JsonNode> keyspaces = new TreeMap<>();
        http().get("/v1/keyspaces")
                .path("keyspaces")
                .forEach(each -> keyspaces.put(each.path("name").asText(), each));
        return keyspaces;
    }

    /** Puts a key through etcd's API, and returns the revision. */
    long etcdPut(String keyspace, String key, String value, int lease) {
        return etcd(keyspace, "kv/put", Map.of("key", base64(key), "value", base64(value), "lease", lease))
                .at("/header/revision")
                .asLong();
    }

    /** A call of etcd's API that must succeed. */
    JsonNode etcd(String keyspace, String path, Map<String, Object> body) {
        return etcd(new HostClient(keyspace), path, body);
    }

    JsonNode etcd(HostClient client, String path, Map<String, Object> body) {
        JsonNode response = tryEtcd(client, path, body);
        assertThat(response.has("header"))
                .as("%s in %s: %s", path, client.host(), response.path("message"))
                .isTrue();
        return response;
    }

    /** The response or the error of a call of etcd's API. */
    JsonNode tryEtcd(HostClient client, String path, Map<String, Object> body) {
        return client.call(store, path, Http.JSON.valueToTree(body).toString());
    }

    static String base64(String bytes) {
        return Base64.getEncoder().encodeToString(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    static String bytes(JsonNode base64) {
        return new String(Base64.getDecoder().decode(base64.asText()), StandardCharsets.ISO_8859_1);
    }
}
