package dev.ashlar.acceptance.backup;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;

import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.etcd.HostClient;

import static dev.ashlar.acceptance.backup.BothApis.ALL_KEYS;
import static dev.ashlar.acceptance.backup.BothApis.base64;
import static dev.ashlar.acceptance.backup.BothApis.bytes;
import static org.assertj.core.api.Assertions.assertThat;

/** Data of every kind that a backup holds or discards, and what clients of both APIs see of it. */
final class AwkwardData {
    /** The keyspaces that need no login. */
    static final List<String> OPEN_KEYSPACES = List.of("default", "team", "empty");

    /** Prefix of keys that expire within seconds. {@link #visible} leaves them out. */
    private static final String BRIEF = "brief/";

    private static final String JOB_MARK = "ashlar/restored";
    private static final long HOUR_MS = 3_600_000;
    private static final Map<String, Object> ROOT = Map.of("name", "root", "password", "p:w");

    /** The cursors of watches that were opened before the data was written, by the paths of the watches. */
    private final Map<String, String> cursors = new HashMap<>();

    private final long fencingToken;

    /** Writes the data. */
    AwkwardData(BothApis store) {
        Http http = store.http();
        http.send("PUT", "/v1/keyspaces/team?quota_bytes=94371840&requests_per_s=4321&retention=72h", "")
                .is(200);
        List.of("empty", "locked", "gone")
                .forEach(name -> http.send("PUT", "/v1/keyspaces/" + name, "").is(200));
        for (String watch : List.of("/v1/watch", "/v1/keyspaces/team/watch")) {
            try (Stream<String> lines = http.lines(watch)) {
                String id = lines.filter(line -> line.startsWith("id: "))
                        .findFirst()
                        .orElseThrow();
                cursors.put(watch, id.substring("id: ".length()));
            }
        }
        List.of("default", "team").forEach(keyspace -> writeThroughEtcd(store, keyspace));
        List.of("/v1/kv/", "/v1/keyspaces/team/kv/").forEach(keys -> writeThroughHttp(store, keys));
        writeAccounts(store);
        store.etcdPut("gone", "secret", "1", 0);
        http.send("DELETE", "/v1/keyspaces/gone", "").is(204);
        for (String base : List.of("/v1", "/v1/keyspaces/team")) {
            store.put(base + "/kv/ttl/hour?ttl=9h", "expires", "Content-Type", "text/x-session");
            http.post(base + "/ttl/ttl/hour?ttl=1h", "");
            store.put(base + "/kv/ttl/removed?ttl=1h", "expires");
            store.put(base + "/kv/ttl/removed", "stays");
        }
        store.put("/v1/kv/order", "paid", "Idempotency-Key", "order-7");
        fencingToken = store.lock("%7Bjob%7Dlock");
    }

    private static void writeThroughEtcd(BothApis store, String keyspace) {
        store.etcdPut(keyspace, "app/\377\376", "\0\377binary", 0);
        store.etcdPut(keyspace, "\0", "the first key", 0);
        store.etcdPut(keyspace, "app/" + "k".repeat(2_000), "long key", 0);
        store.etcdPut(keyspace, "app/empty", "", 0);
        store.etcdPut(keyspace, "app/large", noise(1_500_000), 0);
        IntStream.range(0, 3).forEach(version -> store.etcdPut(keyspace, "app/replaced", noise(9_000 + version), 0));
        List.of("app/deleted", "app/recreated").forEach(key -> {
            store.etcdPut(keyspace, key, noise(50_000), 0);
            store.etcd(keyspace, "kv/deleterange", Map.of("key", base64(key)));
        });
        store.etcdPut(keyspace, "app/recreated", "again", 0);
        List.of(7, 8, 9).forEach(id -> store.etcd(keyspace, "lease/grant", Map.of("ID", id, "TTL", 3_600 + id)));
        List.of("leased/a", "leased/\377", "leased/detached").forEach(key -> store.etcdPut(keyspace, key, "1", 7));
        store.etcdPut(keyspace, "leased/detached", "2", 0);
        store.etcdPut(keyspace, "leased/revoked", "1", 9);
        store.etcd(keyspace, "lease/revoke", Map.of("ID", 9));
    }

    private static void writeThroughHttp(BothApis store, String keys) {
        store.put(keys + "http/typed", "1", "Content-Type", "text/x-old");
        store.put(keys + "http/typed", "2", "Content-Type", "text/x-own; charset=utf-8");
        store.put(keys + "http/empty", "", "Content-Type", "text/x-empty");
        store.put(keys + "http/%C3%BC%20%F0%9F%94%91", "ü");
        store.put(keys + "http/" + "k".repeat(1_000), "long key");
        store.put(keys + "http/large", "v".repeat(1 << 20));
        store.put(keys + "http/deleted", "1", "Content-Type", "text/x-deleted");
        store.http().send("DELETE", keys + "http/deleted", "").is(204);
        IntStream.range(0, 12).forEach(i -> store.put(keys + "spread/" + i, "value " + i));
    }

    private static void writeAccounts(BothApis store) {
        store.etcdPut("locked", "app/hidden", "1", 0);
        for (String keyspace : List.of("default", "team", "locked")) {
            List.of("root", "alice", "left")
                    .forEach(user -> store.etcd(keyspace, "auth/user/add", Map.of("name", user, "password", "p:w")));
            store.etcd(keyspace, "auth/user/delete", Map.of("name", "left"));
            store.etcd(keyspace, "auth/role/add", Map.of("name", "reader"));
            Map<String, String> range = Map.of("permType", "READ", "key", base64("app/"), "range_end", base64("app0"));
            store.etcd(keyspace, "auth/role/grant", Map.of("name", "reader", "perm", range));
            store.etcd(keyspace, "auth/user/grant", Map.of("user", "alice", "role", "reader"));
            store.etcd(keyspace, "auth/user/grant", Map.of("user", "root", "role", "root"));
        }
        store.etcd("locked", "auth/enable", Map.of());
    }

    /** Bytes that do not compress. */
    private static String noise(int length) {
        return new Random(length)
                .ints(length, 0, 256)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    /** Writes keys that expire one after another, so that some do during the restore of a backup that is made now. */
    static void writeBriefKeys(BothApis store) {
        List<Map<String, String>> items = IntStream.rangeClosed(10, 60)
                .mapToObj(i -> Map.of("op", "put", "key", BRIEF + i, "text", "1", "ttl", i * 100 + "ms"))
                .toList();
        store.http()
                .post("/v1/batch", Http.JSON.valueToTree(Map.of("items", items)).toString());
    }

    static boolean hasBriefKeys(BothApis store) {
        return !store.http().get("/v1/kv?prefix=" + BRIEF).path("items").isEmpty();
    }

    /** All that a restore must preserve, as lines of text. */
    static List<String> visible(BothApis store) {
        List<String> seen = new ArrayList<>(items(store, "/v1/kv"));
        store.keyspaces().forEach((name, keyspace) -> {
            seen.add(name + fields(keyspace, "state", "quota_bytes", "requests_per_s", "full", "retention"));
            seen.addAll(visible(store, name).stream().map(line -> name + line).toList());
        });
        return seen;
    }

    /** The same for one keyspace, without its name and its limits. */
    static List<String> visible(BothApis store, String keyspace) {
        HostClient client = new HostClient(keyspace);
        List<String> seen = new ArrayList<>();
        if (store.tryEtcd(client, "kv/range", Map.of("key", "AA==")).has("header")) {
            seen.addAll(items(store, "/v1/keyspaces/" + keyspace + "/kv"));
        } else {
            seen.add(" needs a login");
            client = new HostClient(
                    keyspace,
                    store.etcd(client, "auth/authenticate", ROOT).path("token").asText());
        }
        for (JsonNode key : store.etcd(client, "kv/range", ALL_KEYS).path("kvs")) {
            String name = bytes(key.path("key"));
            if (isCompared(name)) {
                // A logical restore does not keep the revisions of a key with a TTL.
                String revisions =
                        name.equals("ttl/hour") ? "" : fields(key, "create_revision", "mod_revision", "version");
                seen.add(" etcd " + keyAndValue(name, key) + fields(key, "lease") + revisions);
            }
        }
        for (String id : sorted(store.etcd(client, "lease/leases", Map.of()).findValues("ID"))) {
            JsonNode lease = store.etcd(client, "lease/timetolive", Map.of("ID", id, "keys", true));
            assertThat(lease.path("TTL").asLong()).as("%s", lease).isBetween(1_800L, 3_700L);
            seen.add(" lease " + fields(lease, "ID", "grantedTTL") + sorted(lease.path("keys")));
        }
        for (String user : sorted(store.etcd(client, "auth/user/list", Map.of()).path("users"))) {
            seen.add(" user " + user + fields(store.etcd(client, "auth/user/get", Map.of("name", user)), "roles"));
        }
        for (String role : sorted(store.etcd(client, "auth/role/list", Map.of()).path("roles"))) {
            seen.add(" role " + role + fields(store.etcd(client, "auth/role/get", Map.of("role", role)), "perm"));
        }
        return seen;
    }

    private static List<String> items(BothApis store, String path) {
        List<String> seen = new ArrayList<>();
        for (JsonNode item : store.list(path)) {
            String key = item.path("key").asText();
            if (isCompared(key)) {
                long ttlMs = item.path("expires_in_ms").asLong();
                String ttl = ttlMs > HOUR_MS / 2 && ttlMs <= HOUR_MS ? "up to an hour" : Long.toString(ttlMs);
                seen.add(" http " + keyAndValue(key, item) + fields(item, "content_type") + ttl);
            }
        }
        return seen;
    }

    private static boolean isCompared(String key) {
        return !key.startsWith(BRIEF) && !key.equals(JOB_MARK);
    }

    private static String keyAndValue(String key, JsonNode item) {
        String shortKey = key.length() > 40 ? key.length() + "#" + key.hashCode() : key;
        return shortKey + "=" + item.path("value").asText().hashCode();
    }

    private static List<String> sorted(Iterable<JsonNode> texts) {
        List<String> sorted = new ArrayList<>();
        texts.forEach(text -> sorted.add(text.asText()));
        sorted.sort(null);
        return sorted;
    }

    private static String fields(JsonNode node, String... names) {
        return Stream.of(names).map(node::path).toList().toString();
    }

    /** Checks that a restore has discarded history, locks and idempotency keys. Changes only revisions. */
    void checkPastIsGone(BothApis store) {
        Http http = store.http();
        cursors.forEach((watch, cursor) ->
                http.send("GET", watch + "?from=" + cursor, "").is(410));
        assertThat(http.get("/v1/history?key=http/deleted").path("items")).isEmpty();
        for (String keyspace : List.of("default", "team")) {
            HostClient client = new HostClient(keyspace);
            JsonNode old = store.tryEtcd(client, "kv/range", Map.of("key", base64("app/replaced"), "revision", 8));
            assertThat(old.path("message").asText()).contains("compacted");
            String watch = "{\"create_request\":{\"key\":\"AA==\",\"range_end\":\"AA==\",\"start_revision\":2}}";
            try (Stream<JsonNode> responses = client.stream(store.store().etcdPort(), "watch", watch)) {
                JsonNode first = responses
                        .map(response -> response.path("result"))
                        .filter(result -> result.has("canceled") || result.has("events"))
                        .findFirst()
                        .orElseThrow();
                assertThat(first.path("compact_revision").asLong()).as(keyspace).isGreaterThan(2);
            }
        }
        assertThat(http.get("/v1/locks").findValues("owner")).isEmpty();
        http.send("PUT", "/v1/kv/%7Bjob%7Dstate", "late", "Ashlar-Fencing", "{job}lock=" + fencingToken)
                .is(412);
        store.put("/v1/kv/order-again", "another request", "Idempotency-Key", "order-7");
        http.send("DELETE", "/v1/kv/order-again", "").is(204);
        http.send("GET", "/v1/keyspaces/gone/kv/secret", "").is(409);
        http.send("PUT", "/v1/keyspaces/gone", "").is(200);
        assertThat(store.list("/v1/keyspaces/gone/kv")).isEmpty();
        http.send("DELETE", "/v1/keyspaces/gone", "").is(204);
    }
}
