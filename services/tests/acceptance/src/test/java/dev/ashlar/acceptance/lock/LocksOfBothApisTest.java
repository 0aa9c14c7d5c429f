package dev.ashlar.acceptance.lock;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.SharedCluster;
import dev.ashlar.acceptance.etcd.HostClient;

import static org.assertj.core.api.Assertions.assertThat;

/** Locks of the HTTP API beside etcd's Lock and Campaign, in a named keyspace and in {@code default} with one shard. */
class LocksOfBothApisTest {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.ONE_SHARD;

    private static final String ME = "{\"owner\":\"me\",\"ttl\":\"10m\"}";
    private static final String REFUSED = "a client of the HTTP API holds this lock";

    @Test
    void bothApisShareOneCounterAndOneOrderInAKeyspace() throws Exception {
        String keyspace = SHARED.keyspace();
        Contest contest = new Contest(SHARED.cluster(), "/v1/keyspaces/" + keyspace, "job");
        List<Contest.Contender> contenders = List.of(
                contest.http("a"), etcd(keyspace, "job"), contest.http("b"), contest.http("c"), etcd(keyspace, "job"));

        contest.checkOrder(contenders);
        contest.checkCounter(contenders, 10, () -> true);
    }

    @Test
    void aHolderOfEtcdIsShownAndCanBeReleasedWithoutItsSession() {
        String keyspace = SHARED.keyspace();
        String root = "/v1/keyspaces/" + keyspace;
        long lease = grant(keyspace);
        http().send("PUT", root + "/kv/session?lease=" + Long.toHexString(lease), "")
                .is(201);
        String campaign =
                "{\"name\":\"%s\",\"lease\":%d,\"value\":\"%s\"}".formatted(base64("job"), lease, base64("me"));
        assertThat(call(keyspace, "election/campaign", campaign).has("leader")).isTrue();
        String owner = "etcd:%016x".formatted(lease);

        JsonNode refused = http().send("POST", root + "/locks/job", ME).is(409).json();

        assertThat(refused.path("owner").asText()).isEqualTo(owner);
        assertThat(http().get(root + "/locks/job").path("owner").asText()).isEqualTo(owner);
        assertThat(http().get(root + "/locks").findValuesAsText("owner")).containsExactly(owner);
        http().send("DELETE", root + "/locks/job?owner=me", "").is(409);
        http().send("DELETE", root + "/locks/job?owner=" + owner, "").is(204);
        http().send("GET", root + "/kv/session", "").is(200);
        http().post(root + "/locks/job", ME);
    }

    @Test
    void inDefaultEtcdIsRefusedWhileHttpHoldsTheName() {
        JsonNode held = http().post("/v1/keyspaces/default/locks/http-first", ME);
        assertThat(http().get("/v1/locks/http-first").path("fencing_token")).isEqualTo(held.path("fencing_token"));
        assertThat(http().get("/v1/keyspaces/default/locks/http-first").path("fencing_token"))
                .isEqualTo(held.path("fencing_token"));
        assertThat(http().get("/v1/keyspaces/default/locks?prefix=http-").findValuesAsText("name"))
                .containsExactly("http-first");
        long lease = grant("default");

        JsonNode refused = lock("default", "http-first", lease);

        assertThat(refused.path("code").asInt()).isEqualTo(9);
        assertThat(refused.path("message").asText()).contains(REFUSED);
        long inner = grant("default");
        assertThat(lock("default", "http-first/inner", inner).has("key")).isTrue();
        // etcd's Lock waits for every older key below the name.
        revoke("default", inner);
        assertThat(lock(SHARED.keyspace(), "http-first", 0).has("key")).isTrue();
        http().send("DELETE", "/v1/locks/http-first?owner=me", "").is(204);
        assertThat(lock("default", "http-first", lease).has("key")).isTrue();
        revoke("default", lease);
    }

    @Test
    void inDefaultHttpWaitsWhileEtcdHoldsTheName() {
        long lease = grant("default");
        assertThat(lock("default", "etcd-first", lease).has("key")).isTrue();
        CompletableFuture<JsonNode> waiting = CompletableFuture.supplyAsync(
                () -> http().post("/v1/locks/etcd-first", "{\"owner\":\"patient\",\"wait\":\"50s\"}"),
                Thread::startVirtualThread);

        JsonNode refused = http().send("POST", "/v1/locks/etcd-first", "{\"owner\":\"me\",\"wait\":\"1s\"}")
                .is(409)
                .json();

        assertThat(refused.path("owner").asText()).isEqualTo("etcd:%016x".formatted(lease));
        assertThat(waiting).isNotDone();
        revoke("default", lease);
        assertThat(waiting.join().path("acquired").asBoolean()).isTrue();
        http().send("DELETE", "/v1/locks/etcd-first?owner=patient", "").is(204);
    }

    @Test
    void inDefaultAnEtcdHolderIsFoundBehindMuchDataOfTheSameName() {
        // Before the data, since etcd's lock waits for every older key below its name.
        long lease = grant("default");
        assertThat(lock("default", "crowded", lease).has("key")).isTrue();
        String data = IntStream.range(0, 1_100)
                .mapToObj(i -> "{\"op\":\"put\",\"key\":\"crowded/#" + i + "\",\"text\":\"v\"}")
                .collect(Collectors.joining(",", "{\"items\":[", "]}"));
        http().post("/v1/batch", data);

        JsonNode refused = http().send("POST", "/v1/locks/crowded", ME).is(409).json();

        assertThat(refused.path("owner").asText()).isEqualTo("etcd:%016x".formatted(lease));
        revoke("default", lease);
        assertThat(http().post("/v1/locks/crowded", ME).path("acquired").asBoolean())
                .isTrue();
    }

    /** The entry may be committed before the row, between the leader's first read and the row, or after the row. */
    @Test
    void inDefaultExactlyOneOfTwoSimultaneousRequestsWins() {
        long lease = grant("default");
        for (int round = 0; round < 100; round++) {
            String name = "race-" + round;
            CompletableFuture<JsonNode> ofEtcd =
                    CompletableFuture.supplyAsync(() -> lock("default", name, lease), Thread::startVirtualThread);

            Http.Response ofHttp = http().send("POST", "/v1/locks/" + name, ME);

            if (ofEtcd.join().has("key")) {
                ofHttp.is(409);
                http().send("GET", "/v1/locks/" + name, "").is(404);
            } else {
                assertThat(ofEtcd.join().path("message").asText()).contains(REFUSED);
                ofHttp.is(200);
                http().send("DELETE", "/v1/locks/" + name + "?owner=me", "").is(204);
            }
        }
        revoke("default", lease);
    }

    private static Contest.Contender etcd(String keyspace, String name) {
        return () -> {
            long lease = grant(keyspace);
            JsonNode held = lock(keyspace, name, lease);
            assertThat(held.has("key")).as("%s", held).isTrue();
            return () -> revoke(keyspace, lease);
        };
    }

    private static JsonNode lock(String keyspace, String name, long lease) {
        return call(keyspace, "lock/lock", "{\"name\":\"%s\",\"lease\":%d}".formatted(base64(name), lease));
    }

    private static long grant(String keyspace) {
        return Long.parseLong(
                call(keyspace, "lease/grant", "{\"TTL\":600}").path("ID").asText());
    }

    private static void revoke(String keyspace, long lease) {
        assertThat(call(keyspace, "lease/revoke", "{\"ID\":" + lease + "}").has("header"))
                .isTrue();
    }

    private static JsonNode call(String keyspace, String path, String body) {
        return new HostClient(keyspace).call(store(), path, body);
    }

    private static Http http() {
        return new Http(store().ports().url(), "");
    }

    private static ServerProcess store() {
        return SHARED.cluster().stores().getLast();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
