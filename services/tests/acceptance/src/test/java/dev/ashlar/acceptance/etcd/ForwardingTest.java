package dev.ashlar.acceptance.etcd;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static dev.ashlar.acceptance.etcd.EtcdCluster.base64;
import static org.assertj.core.api.Assertions.assertThat;

/** Requests of both APIs at stores that do not lead: two followers, and a store without a replica. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("faults")
class ForwardingTest {
    private static final int CLIENTS = 48;
    private static final String MESSAGES = "ashlar_forwarded_batch_size_count";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private EtcdCluster etcd;
    private LocalCluster cluster;

    @BeforeAll
    void start() {
        etcd = EtcdCluster.start("forwarding", 4).finalized();
        cluster = etcd.cluster();
    }

    @AfterAll
    void stop() {
        http.close();
        etcd.close();
    }

    /** The leader, once the coordinators have no reason to move the leadership. */
    private ServerProcess leader() {
        cluster.await(
                "the preferred leader",
                () -> cluster.view(cluster.coordinators().getFirst()).stream()
                        .flatMap(view -> view.shards().stream())
                        .anyMatch(shard -> shard.leaderReplica() == shard.preferredLeader()));
        return cluster.leaderOf("any");
    }

    private List<ServerProcess> allBut(ServerProcess store) {
        return cluster.stores().stream().filter(other -> other != store).toList();
    }

    /** Any voter but the leader: it serves a stale read itself. */
    private ServerProcess follower() {
        send(leader(), "PUT", "/v1/kv/who", "");
        cluster.awaitReplicasAgree();
        return allBut(leader()).stream()
                .filter(store -> servedBy(send(store, "GET", "/v1/kv/who?consistency=stale", ""))
                        .equals(store.name()))
                .findFirst()
                .orElseThrow();
    }

    private CompletableFuture<HttpResponse<String>> begin(String url, String method, String body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url))
                .timeout(Duration.ofSeconds(60))
                .method(method, BodyPublishers.ofString(body));
        return http.sendAsync(
                (headers.length == 0 ? request : request.headers(headers)).build(), BodyHandlers.ofString());
    }

    private HttpResponse<String> send(ServerProcess store, String method, String path, String body, String... headers) {
        return begin(store.ports().url() + path, method, body, headers).join();
    }

    private static List<HttpResponse<String>> atOnce(IntFunction<CompletableFuture<HttpResponse<String>>> request) {
        return IntStream.range(0, CLIENTS).mapToObj(request).toList().stream()
                .map(CompletableFuture::join)
                .toList();
    }

    private static String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    private static String servedBy(HttpResponse<String> response) {
        return header(response, "Ashlar-Served-By");
    }

    @Test
    void concurrentPutsShareMessages() {
        List<ServerProcess> asked = List.of(follower());
        String url = asked.getFirst().ports().url() + "/v1/kv/shared/";
        long messages = cluster.metric(asked, MESSAGES);

        List<HttpResponse<String>> responses = atOnce(i -> begin(url + i, "PUT", "value " + i));

        assertThat(responses).allMatch(response -> response.statusCode() == 201);
        assertThat(cluster.metric(asked, MESSAGES) - messages).isBetween(1L, CLIENTS - 1L);
        for (int i = 0; i < CLIENTS; i++) {
            HttpResponse<String> read = send(leader(), "GET", "/v1/kv/shared/" + i, "");
            assertThat(read.body()).isEqualTo("value " + i);
            assertThat(header(read, "ETag")).isEqualTo(header(responses.get(i), "ETag"));
        }
    }

    @Test
    void everyStoreGivesTheResponsesOfTheLeader() {
        for (ServerProcess store : allBut(leader())) {
            String key = "/v1/kv/same/" + store.name();
            String leaderBefore = leader().name();

            HttpResponse<String> created = send(store, "PUT", key + "?ttl=1h", "1", "If-None-Match", "*");
            HttpResponse<String> exists = send(store, "PUT", key, "2", "If-None-Match", "*");
            HttpResponse<String> read = send(store, "GET", key, "");
            String etag = header(created, "ETag");
            HttpResponse<String> unchanged = send(store, "GET", key, "", "If-None-Match", etag);
            HttpResponse<String> secondTag = send(store, "PUT", key, "3", "If-Match", "\"999999\", " + etag);
            HttpResponse<String> deleted = send(store, "DELETE", key, "");
            HttpResponse<String> missing = send(store, "DELETE", key, "");

            assertThat(List.of(created, exists, read, unchanged, secondTag, deleted, missing))
                    .extracting(HttpResponse::statusCode)
                    .containsExactly(201, 412, 200, 304, 200, 204, 404);
            assertThat(header(exists, "ETag")).isEqualTo(etag);
            assertThat(header(read, "Ashlar-Expires-In-Ms")).isNotEmpty();
            assertThat(List.of(created, read, deleted))
                    .extracting(ForwardingTest::servedBy)
                    .isSubsetOf(leaderBefore, leader().name());
        }
    }

    /** Stores of release 0.1.0 forward a put as the client's own request. */
    @Test
    void aForwardedHttpWriteIsExecutedByTheLeaderAndNeverSentOn() {
        String[] forwarded = {"Ashlar-Forwarded", "store-9"};

        HttpResponse<String> refused = send(follower(), "PUT", "/v1/kv/old", "", forwarded);
        HttpResponse<String> written = send(leader(), "PUT", "/v1/kv/old", "", forwarded);

        assertThat(refused.statusCode()).isEqualTo(503);
        assertThat(header(refused, "Ashlar-Not-Leader"))
                .endsWith(":" + URI.create(leader().ports().url()).getPort());
        assertThat(written.statusCode()).isEqualTo(201);
    }

    @Test
    void readsOfLargeValuesAreAllServedThoughABatchHoldsFewOfThem() {
        String value = "x".repeat(600_000);
        etcd.put(leader(), "large", value);
        String range = "{\"key\":\"" + base64("large") + "\"}";

        for (ServerProcess store : allBut(leader())) {
            assertThat(atOnce(i -> begin(EtcdCluster.url(store) + "/v3/kv/range", "POST", range)))
                    .extracting(HttpResponse::body)
                    .extracting(body -> body.contains(base64(value)) ? "the value" : body)
                    .containsOnly("the value");
        }
    }

    @Test
    void aSerializableReadNeedsNoMajorityButTheRightsOfAUser() {
        assertThat(AshlarCli.run(cluster, "keyspace", "create", "team").exit()).isZero();
        HostClient anybody = new HostClient("team");
        ServerProcess store = follower();
        anybody.call(store, "kv/put", "{\"key\":\"YQ==\",\"value\":\"MQ==\"}");
        for (String user : List.of("root", "guest")) {
            anybody.call(store, "auth/user/add", "{\"name\":\"" + user + "\",\"password\":\"secret\"}");
        }
        anybody.call(store, "auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
        anybody.call(store, "auth/enable", "{}");
        HostClient root = login(anybody, store, "root");
        HostClient guest = login(anybody, store, "guest");
        String serializable = "{\"key\":\"YQ==\",\"serializable\":true}";

        allBut(store).forEach(ServerProcess::freeze);
        try {
            JsonNode txn = root.call(store, "kv/txn", "{\"success\":[{\"request_range\":" + serializable + "}]}");

            assertThat(txn.at("/responses/0/response_range/kvs/0/value").asText())
                    .as(txn.toString())
                    .isEqualTo("MQ==");
            assertThat(root.call(store, "kv/range", serializable).toString()).contains("MQ==");
            assertThat(guest.call(store, "kv/range", serializable).toString()).contains("permission denied");
            assertThat(anybody.call(store, "kv/range", serializable).toString()).contains("user name is empty");
            assertThat(root.call(store, "kv/range", "{\"key\":\"YQ==\"}").toString())
                    .containsAnyOf("no leader", "cannot reach a leader", "timed out");
        } finally {
            allBut(store).forEach(ServerProcess::thaw);
            cluster.stores().forEach(cluster::awaitReady);
            cluster.awaitLeaders();
        }
    }

    /** A new leader, and a follower between two leaders, may not have applied the write that it has just relayed. */
    @Test
    void aSerializableReadHasTheWritesOfItsStoreWhileTheLeadershipMoves() {
        List<ServerProcess> voters = List.of(follower(), leader());
        CompletableFuture<Void> moves = CompletableFuture.runAsync(
                () -> IntStream.range(0, 4).forEach(move -> etcd.lead(voters.get(move % 2))));

        List<Long> behind = cluster.stores().stream()
                .map(store ->
                        CompletableFuture.supplyAsync(() -> readsBehind(store, moves), Thread::startVirtualThread))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();

        moves.join();
        assertThat(behind).containsOnly(0L);
    }

    private long readsBehind(ServerProcess store, CompletableFuture<Void> until) {
        long behind = 0;
        do {
            long written = etcd.put(store, "own/" + store.name(), "");
            JsonNode read = etcd.call(store, "kv/range", "{\"key\":\"YQ==\",\"serializable\":true}");
            behind += read.at("/header/revision").asLong() < written ? 1 : 0;
        } while (!until.isDone());
        return behind;
    }

    /** A follower learns of a commit a few milliseconds after the leader has responded, so each round is a race. */
    @Test
    void aFollowerEnforcesAChangeOfRightsThatItHasAcknowledged() {
        assertThat(AshlarCli.run(cluster, "keyspace", "create", "rights").exit())
                .isZero();
        HostClient anybody = new HostClient("rights");
        ServerProcess store = follower();
        cluster.await("the keyspace", () -> status(anybody, store).contains("header"));
        anybody.call(store, "auth/user/add", "{\"name\":\"root\",\"password\":\"secret\"}");
        anybody.call(store, "auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");

        for (int round = 0; round < 10; round++) {
            assertThat(anybody.call(store, "auth/enable", "{}").toString()).contains("header");
            assertThat(status(anybody, store)).contains("user name is empty");

            HostClient root = login(anybody, store, "root");
            assertThat(root.call(store, "auth/disable", "{}").toString()).contains("header");
            assertThat(status(anybody, store)).contains("header");
        }
    }

    private static String status(HostClient client, ServerProcess store) {
        return client.call(store, "maintenance/status", "{}").toString();
    }

    /** Regression: while its new replica was empty, a store forgot the named keyspaces, and their watches fell silent. */
    @Test
    void aWatchInANamedKeyspaceGoesOnWhileItsStoreGetsAReplica() {
        // The new replica has to apply these before it learns of the keyspace.
        IntStream.range(0, 20).forEach(i -> send(leader(), "PUT", "/v1/kv/ballast", "x".repeat(1_000_000)));
        assertThat(AshlarCli.run(cluster, "keyspace", "create", "moving").exit())
                .isZero();
        HostClient team = new HostClient("moving");
        ServerProcess leaving = follower();
        ServerProcess spare = cluster.stores().stream()
                .filter(store ->
                        team.call(store, "maintenance/status", "{}").toString().contains("no replica"))
                .findFirst()
                .orElseThrow();

        try (Stream<JsonNode> watch = team.stream(spare, "watch", "{\"create_request\":{\"key\":\"YQ==\"}}")) {
            Iterator<JsonNode> responses = watch.iterator();
            assertThat(responses.next().at("/result/created").asBoolean()).isTrue();
            assertThat(AshlarCli.run(cluster, "decommission", leaving.name()).exit())
                    .isZero();
            cluster.await("the replica to move", () -> team.call(leaving, "maintenance/status", "{}")
                    .toString()
                    .contains("no replica"));
            team.call(spare, "kv/put", "{\"key\":\"YQ==\"}");

            assertThat(responses.next().at("/result/events/0/kv/key").asText()).isEqualTo("YQ==");
        } finally {
            assertThat(AshlarCli.run(cluster, "undrain", leaving.name()).exit()).isZero();
        }
    }

    /** The HTTP API in a named keyspace, at the leader, the followers and the store without a replica. */
    @Nested
    class InAKeyspace extends KeyspaceOverHttp {
        @Override
        LocalCluster cluster() {
            return cluster;
        }
    }

    private static HostClient login(HostClient client, ServerProcess store, String user) {
        JsonNode login = client.call(store, "auth/authenticate", "{\"name\":\"" + user + "\",\"password\":\"secret\"}");
        return new HostClient(client.host(), login.get("token").asText());
    }
}
