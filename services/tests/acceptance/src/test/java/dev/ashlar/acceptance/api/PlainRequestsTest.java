package dev.ashlar.acceptance.api;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.SharedCluster;

import static org.assertj.core.api.Assertions.assertThat;

/** Requests that a store answers without its router get the answers of the router. An unknown header sends a request there. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PlainRequestsTest {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.ONE_SHARD;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private LocalCluster cluster;

    @BeforeAll
    void start() {
        cluster = SHARED.cluster();
    }

    @AfterAll
    void stop() {
        http.close();
    }

    private record Seen(int status, Map<String, List<String>> headers, String body) {}

    private Seen send(HttpRequest.Builder request) {
        try {
            HttpResponse<String> answer = http.send(request.build(), BodyHandlers.ofString());
            Map<String, List<String>> headers = new TreeMap<>(answer.headers().map());
            headers.replace("date", List.of());
            return new Seen(answer.statusCode(), headers, answer.body());
        } catch (IOException | InterruptedException failed) {
            throw new IllegalStateException(failed);
        }
    }

    private static HttpRequest.Builder request(ServerProcess store, String key) {
        return HttpRequest.newBuilder(URI.create(store.ports().url() + "/v1/kv/" + key));
    }

    private static HttpRequest.Builder routed(HttpRequest.Builder request) {
        return request.copy().header("X-Unknown", "1");
    }

    private long plain(ServerProcess store) {
        return cluster.metric(List.of(store), "ashlar_plain_requests_total");
    }

    @Test
    void readsAreAnsweredAlikeByEveryStore() {
        ServerProcess leader = cluster.leaderOf("page");
        send(request(leader, "page").header("Content-Type", "text/html").PUT(BodyPublishers.ofString("<p>")));
        send(request(leader, "a%2F%C3%A4//b").PUT(BodyPublishers.noBody()));

        for (ServerProcess store : cluster.stores()) {
            for (String key : List.of("page", "a%2F%C3%A4//b")) {
                // A follower that is late asks the leader, whose name is in the answer then.
                cluster.await("the same plain answer for " + key, () -> {
                    long before = plain(store);
                    Seen answer = send(request(store, key));
                    return plain(store) == before + 1 && answer.equals(send(routed(request(store, key))));
                });
            }
        }
    }

    @Test
    void refusalsComeFromTheRouter() {
        ServerProcess leader = cluster.leaderOf("none");
        long before = plain(leader);

        for (HttpRequest.Builder request : List.of(
                request(leader, "none"),
                request(leader, ""),
                request(leader, "%ff"),
                request(leader, "x".repeat(1_025)),
                request(leader, "key").header("Content-Type", "x".repeat(300)).PUT(BodyPublishers.noBody()))) {
            Seen answer = send(request);

            assertThat(answer.status()).isBetween(400, 499);
            assertThat(answer).isEqualTo(send(routed(request)));
        }
        assertThat(plain(leader)).isEqualTo(before);
    }

    @Test
    void putsTakeTheRouterOnEveryStore() {
        for (ServerProcess store : cluster.stores()) {
            String key = "key-" + store.name();
            String leaderBefore = cluster.leaderOf(key).name();
            long before = plain(store);
            for (int status : new int[] {201, 200}) {
                Seen plain = send(request(store, key).PUT(BodyPublishers.noBody()));
                assertThat(plain.status()).isEqualTo(status);
                assertThat(plain.headers().get("ashlar-served-by"))
                        .isSubsetOf(leaderBefore, cluster.leaderOf(key).name());
                String revision = plain.headers().get("ashlar-revision").getFirst();
                assertThat(plain.body())
                        .isEqualTo("{\"key\":\"" + key + "\",\"revision\":" + revision + ",\"shard\":0}\n");
                assertThat(plain.headers().get("etag")).containsExactly('"' + revision + '"');
            }
            assertThat(plain(store)).isEqualTo(before);
        }
    }

    @Test
    void aPutWithoutAMajorityHasAnUnknownOutcome() {
        ServerProcess leader = cluster.leaderOf("lonely");
        List<ServerProcess> others =
                cluster.stores().stream().filter(store -> store != leader).toList();
        others.forEach(ServerProcess::freeze);

        Seen answer = send(request(leader, "lonely").PUT(BodyPublishers.noBody()));

        others.forEach(ServerProcess::thaw);
        assertThat(answer.status()).isEqualTo(504);
        assertThat(answer.headers().get("content-type")).containsExactly("application/problem+json");
        assertThat(answer.body()).contains("the outcome is unknown", "Read the key before writing again");
        cluster.awaitLeaders();
        cluster.awaitReplicasAgree();
    }
}
