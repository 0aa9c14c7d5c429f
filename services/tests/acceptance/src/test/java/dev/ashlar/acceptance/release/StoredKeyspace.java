package dev.ashlar.acceptance.release;

import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.Unavailable;
import dev.ashlar.acceptance.etcd.HostClient;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** Comparison of what etcd's API returns for one keyspace with what a release stored. It changes nothing. */
final class StoredKeyspace {
    private static final String EVERYTHING = "{\"key\":\"AA==\",\"range_end\":\"AA==\"}";
    private static final String ANY_KEY = "{\"key\":\"AA==\"}";

    /** gRPC's codes DeadlineExceeded, ResourceExhausted and Unavailable. */
    private static final Set<Integer> UNAVAILABLE = Set.of(4, 8, 14);

    private final int port;
    private final String name;
    private final JsonNode wanted;
    private final HostClient anonymous;
    private final HostClient root;

    private StoredKeyspace(int port, String name, JsonNode wanted) {
        this.port = port;
        this.name = name;
        this.wanted = wanted;
        this.anonymous = new HostClient(name.equals("default") ? "127.0.0.1" : name + ".ashlar");
        this.root = wanted.has("users") ? login("root") : anonymous;
    }

    /** Checks all keyspaces of a cluster that serves etcd's API on a port. */
    static void checkAll(Http store, int port, JsonNode expected) {
        if (!expected.has("keyspaces")) {
            new StoredKeyspace(port, "default", expected).checkCopy(store);
            return;
        }
        JsonNode keyspaces = expected.get("keyspaces");
        Map<String, JsonNode> listed =
                Expect.by("name", store.get("/v1/keyspaces").path("keyspaces"));
        for (JsonNode closed : expected.path("closed")) {
            assertThat(listed.remove(closed.asText()))
                    .as("the keyspace %s", closed)
                    .isNotNull();
            checkClosed(store, closed.asText());
        }
        assertThat(listed.keySet()).containsExactlyInAnyOrderElementsOf(names(keyspaces));
        listed.forEach((name, limits) -> {
            for (String limit : List.of("quota_bytes", "requests_per_s")) {
                Expect.fields(
                        name + "." + limit,
                        limits.path(limit),
                        keyspaces.get(name).get(limit));
            }
            if (keyspaces.get(name).has("retention")) {
                Expect.fields(
                        name + ".retention",
                        limits.path("retention"),
                        keyspaces.get(name).get("retention"));
            }
            StoredKeyspace keyspace = new StoredKeyspace(port, name, keyspaces.get(name));
            if (expected.path("restored").asBoolean()) {
                keyspace.checkRestoredKeys(name.equals("default") ? names(expected.path("ttl_ms")) : List.of());
            } else {
                keyspace.checkKeys();
                keyspace.checkHistory();
            }
            keyspace.checkLeases();
            new StoredKeys(store, keyspaces.get(name)).checkKeyspace(name);
            if (keyspaces.get(name).has("users")) {
                keyspace.checkUsers();
            }
        });
    }

    /** A keyspace whose migration from etcd is unfinished refuses clients. */
    private static void checkClosed(Http store, String name) {
        Http.Response refusal =
                store.send("GET", "/v1/keyspaces/" + name + "/kv", "").is(503);
        if (!refusal.json().path("code").asText().equals("restoring")) {
            throw new Unavailable(refusal.toString());
        }
    }

    /** Data from before etcd's API: with one shard {@code default} has the keys of {@code /v1/kv}, with more it is empty. */
    private void checkCopy(Http store) {
        ArrayNode kvs = Http.JSON.createArrayNode();
        if (store.get("/v1/cluster").path("shards").size() == 1) {
            for (JsonNode item : wanted.get("items")) {
                kvs.addObject().put("key", base64(item.get("key").asText())).set("value", item.get("value"));
            }
        }
        Expect.each(name + ": key", byKey(call("kv/range", EVERYTHING).path("kvs")), byKey(kvs));
    }

    private void checkKeys() {
        JsonNode range = call("kv/range", EVERYTHING);
        Expect.each(name + ": key", byKey(range.path("kvs")), byKey(wanted.get("kvs")));
        assertThat(range.at("/header/revision").asLong())
                .as("revision of %s", name)
                .isEqualTo(wanted.get("revision").asLong());
    }

    /** @param renewed keys with a ttl in {@code /v1/kv}, to which a restore gives new revisions */
    private void checkRestoredKeys(List<String> renewed) {
        JsonNode range = call("kv/range", EVERYTHING);
        Map<String, JsonNode> kvs = byKey(wanted.get("kvs"));
        renewed.forEach(key -> ((ObjectNode) kvs.get(base64(key))).retain("value", "lease"));
        Expect.each(name + ": key", byKey(range.path("kvs")), kvs);
        long saved = wanted.get("revision").asLong();
        assertThat(range.at("/header/revision").asLong())
                .as("revision of %s", name)
                .isGreaterThan(saved);
        checkCompacted(saved);
    }

    private void checkCompacted(long revision) {
        assertThat(served(root, "kv/range", anyKeyAt(revision)).toString())
                .as("revision %d of %s", revision, name)
                .contains("compacted");
    }

    private void checkHistory() {
        long compacted = wanted.get("compacted").asLong();
        checkCompacted(compacted - 1);
        call("kv/range", anyKeyAt(compacted));
        for (JsonNode old : wanted.get("old")) {
            ObjectNode request = old.deepCopy();
            JsonNode range = call("kv/range", request.without("kvs").toString());
            Expect.each(name + " at " + old.get("revision"), byKey(range.path("kvs")), byKey(old.get("kvs")));
        }
        JsonNode events = wanted.at("/watch/events");
        try (Stream<JsonNode> watch =
                root.stream(port, "watch", "{\"create_request\":" + wanted.at("/watch/request") + "}")) {
            List<JsonNode> found = watch.flatMap(
                            response -> response.at("/result/events").valueStream())
                    .limit(events.size())
                    .toList();
            Expect.fields(name + ": events", Http.JSON.createArrayNode().addAll(found), events);
        }
    }

    private void checkLeases() {
        assertThat(call("lease/leases", "{}").findValuesAsText("ID"))
                .as("leases of %s", name)
                .containsExactlyInAnyOrderElementsOf(wanted.get("leases").findValuesAsText("ID"));
        for (JsonNode lease : wanted.get("leases")) {
            String what = name + ": lease " + lease.get("ID");
            JsonNode found = call("lease/timetolive", "{\"ID\":" + lease.get("ID") + ",\"keys\":true}");
            Expect.fields(what, found.path("grantedTTL"), lease.get("grantedTTL"));
            assertThat(found.path("keys")).as(what).containsExactlyInAnyOrderElementsOf(lease.get("keys"));
            long granted = lease.get("grantedTTL").asLong();
            assertThat(found.path("TTL").asLong()).as(what).isBetween(granted - Expect.RUNNING_MS_MAX / 1_000, granted);
        }
    }

    private void checkUsers() {
        JsonNode users = wanted.get("users");
        JsonNode roles = wanted.get("roles");
        assertThat(served(anonymous, "kv/range", ANY_KEY).has("header"))
                .as("a read without a login succeeds")
                .isFalse();
        assertThat(authenticate("root", "wrong"))
                .as("token for a wrong password")
                .isEmpty();
        assertThat(call("auth/user/list", "{}").path("users").valueStream().map(JsonNode::asText))
                .containsExactlyInAnyOrderElementsOf(names(users));
        assertThat(call("auth/role/list", "{}").path("roles").valueStream().map(JsonNode::asText))
                .containsExactlyInAnyOrderElementsOf(names(roles));
        for (String user : names(users)) {
            assertThat(call("auth/user/get", "{\"name\":\"" + user + "\"}").path("roles"))
                    .as("roles of %s", user)
                    .containsExactlyElementsOf(users.get(user).get("roles"));
        }
        for (String role : names(roles)) {
            assertThat(call("auth/role/get", "{\"role\":\"" + role + "\"}").path("perm"))
                    .as("permissions of %s", role)
                    .containsExactlyElementsOf(roles.get(role));
        }
        for (JsonNode read : wanted.get("reads")) {
            JsonNode range = served(login(read.get("user").asText()), "kv/range", "{\"key\":" + read.get("key") + "}");
            assertThat(range.has("kvs"))
                    .as("%s: %s", read, range)
                    .isEqualTo(read.get("permitted").asBoolean());
        }
    }

    private HostClient login(String user) {
        String token =
                authenticate(user, wanted.get("users").get(user).get("password").asText());
        assertThat(token).as("token of %s in %s", user, name).isNotEmpty();
        return new HostClient(anonymous.host(), token);
    }

    private String authenticate(String user, String password) {
        String body = "{\"name\":\"" + user + "\",\"password\":\"" + password + "\"}";
        return served(anonymous, "auth/authenticate", body).path("token").asText();
    }

    private JsonNode call(String path, String body) {
        JsonNode response = served(root, path, body);
        if (!response.has("header")) {
            throw new AssertionError(name + ": " + path + " " + body + " failed: " + response);
        }
        return response;
    }

    /** The response to a call, which may be a refusal. Throws {@link Unavailable} if the call was not served. */
    private JsonNode served(HostClient client, String path, String body) {
        JsonNode response = client.call(port, path, body);
        if (UNAVAILABLE.contains(response.path("code").asInt())) {
            throw new Unavailable(name + ": " + path + ": " + response);
        }
        return response;
    }

    /** The JSON gateway leaves out an empty value and a missing lease; here they are compared, too. */
    private static Map<String, JsonNode> byKey(JsonNode kvs) {
        Map<String, JsonNode> byKey = Expect.by("key", kvs);
        byKey.values().forEach(kv -> ((ObjectNode) kv)
                .put("value", kv.path("value").asText(""))
                .put("lease", kv.path("lease").asText("0")));
        return byKey;
    }

    private static String anyKeyAt(long revision) {
        return "{\"key\":\"AA==\",\"revision\":" + revision + "}";
    }

    private static List<String> names(JsonNode object) {
        return object.properties().stream().map(Map.Entry::getKey).toList();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }
}
