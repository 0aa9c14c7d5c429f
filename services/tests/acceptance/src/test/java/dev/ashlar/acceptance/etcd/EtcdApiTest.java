package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.SharedCluster;
import dev.ashlar.acceptance.placement.Members;

import static dev.ashlar.acceptance.etcd.EtcdCluster.base64;
import static org.assertj.core.api.Assertions.assertThat;

/** etcd's API of three stores, one of which leads. */
class EtcdApiTest {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.ONE_SHARD;

    private static final int COMPACTIONS = 20;

    @Test
    void everyStoreServesTheSameKeysThroughChangesOfTheLeader() throws Exception {
        EtcdCluster etcd = new EtcdCluster(SHARED.cluster());
        List<ServerProcess> stores = etcd.cluster().stores();
        assertThat(putOfAForeignPage(stores.getFirst()).statusCode()).isEqualTo(403);
        assertThat(etcd.get(stores.getFirst(), "page")).isEmpty();
        long last = 0;
        for (ServerProcess store : stores) {
            long revision = etcd.put(store, "key", "by " + store.name());
            assertThat(revision).isGreaterThan(last);
            last = revision;
            for (ServerProcess other : stores) {
                assertThat(etcd.get(other, "key")).isEqualTo("by " + store.name());
            }
        }
        JsonNode lease = etcd.call(stores.getFirst(), "lease/grant", "{\"TTL\":3}");
        etcd.call(
                stores.getFirst(),
                "kv/put",
                "{\"key\":\"" + base64("leased") + "\",\"value\":\"YQ==\",\"lease\":"
                        + lease.path("ID").asText() + "}");

        ServerProcess leader = etcd.cluster().leaderOf("any");
        everyWatchKnowsTheCompaction(etcd, leader);
        leader.kill();
        ServerProcess other =
                stores.stream().filter(store -> store != leader).findFirst().orElseThrow();
        assertThat(etcd.getOnceLed(other, "key")).isEqualTo("by store-2");
        assertThat(etcd.put(other, "key", "after the kill")).isGreaterThan(last);
        BooleanSupplier expired = () -> etcd.get(other, "leased").isEmpty();
        etcd.cluster().await("the lease to expire at the new leader", expired);

        leader.start();
        etcd.cluster().awaitReady(leader);
        assertThat(etcd.getOnceLed(leader, "key")).isEqualTo("after the kill");
        onlyAWatchThatRequiresALeaderEndsWithoutOne(etcd, other);
    }

    private static void onlyAWatchThatRequiresALeaderEndsWithoutOne(EtcdCluster etcd, ServerProcess store)
            throws Exception {
        List<ServerProcess> others =
                etcd.cluster().stores().stream().filter(one -> one != store).toList();
        HttpRequest strict = HttpRequest.newBuilder(URI.create(EtcdCluster.url(store) + "/v3/watch"))
                .header("Grpc-Metadata-hasleader", "true")
                .POST(HttpRequest.BodyPublishers.ofString("{\"create_request\":{\"key\":\"YQ==\"}}"))
                .build();
        long before = etcd.put(store, "key", "before the freeze");
        try (Stream<JsonNode> plain = etcd.watch(store, before + 1)) {
            HttpClient client = HttpClient.newHttpClient();
            others.forEach(ServerProcess::freeze);
            try {
                assertThat(client.sendAsync(strict, HttpResponse.BodyHandlers.ofString())
                                .get(2, TimeUnit.MINUTES)
                                .body())
                        .contains("etcdserver: no leader");
            } finally {
                others.forEach(ServerProcess::thaw);
                client.shutdownNow();
            }

            etcd.cluster().await("a put", () -> etcd.call(store, "kv/put", "{\"key\":\"YQ==\"}")
                    .has("header"));

            assertThat(plain.skip(1)
                            .findFirst()
                            .orElseThrow()
                            .at("/events/0/kv/key")
                            .asText())
                    .isEqualTo("YQ==");
        }
    }

    @Test
    @Tag("faults")
    void aKeyspaceIsRebuiltOnALostDisk() {
        try (EtcdCluster etcd = EtcdCluster.start("etcd-lost-disk").finalized()) {
            HostClient team = new HostClient("team");
            ServerProcess leader = etcd.cluster().leaderOf("any");
            ServerProcess lost = etcd.cluster().stores().stream()
                    .filter(store -> store != leader)
                    .findFirst()
                    .orElseThrow();
            assertThat(AshlarCli.run(etcd.cluster(), "keyspace", "create", "team")
                            .exit())
                    .isZero();
            team.call(leader, "lease/grant", "{\"ID\":1,\"TTL\":1000}");
            team.call(leader, "kv/put", "{\"key\":\"YQ==\",\"value\":\"MQ==\"}");
            team.call(leader, "kv/put", "{\"key\":\"YQ==\",\"value\":\"Mg==\",\"lease\":1}");

            lost.kill();
            etcd.cluster().loseDisk(lost);
            lost.start();
            etcd.cluster().await("the new disk", () -> Members.onPresentDisks(etcd.cluster()));
            etcd.cluster().awaitFullyReplicated();
            etcd.lead(lost);

            assertThat(team.call(lost, "kv/range", "{\"key\":\"YQ==\",\"revision\":2}")
                            .at("/kvs/0/value")
                            .asText())
                    .isEqualTo("MQ==");
            assertThat(team.call(lost, "lease/timetolive", "{\"ID\":1,\"keys\":true}")
                            .path("keys"))
                    .hasToString("[\"YQ==\"]");
        }
    }

    /** Regression: a new leader went on from the time of the last write, so each change of the leader renewed every lease. */
    @Test
    void aLeaseRunsOnWhileNobodyWritesAndTheLeaderChanges() {
        EtcdCluster etcd = new EtcdCluster(SHARED.cluster());
        ServerProcess leader = etcd.cluster().leaderOf("any");
        ServerProcess other = etcd.cluster().stores().stream()
                .filter(store -> store != leader)
                .findFirst()
                .orElseThrow();
        HostClient client = new HostClient(SHARED.keyspace());
        client.call(leader, "lease/grant", "{\"ID\":1,\"TTL\":1000}");
        LongSupplier left = () ->
                client.call(other, "lease/timetolive", "{\"ID\":1}").path("TTL").asLong(1_000);
        etcd.cluster().await("six seconds of the lease to pass", () -> left.getAsLong() < 994);

        etcd.lead(other);

        assertThat(left.getAsLong()).isLessThan(997);
    }

    /**
     * A compaction makes no revision, so a watch must wait for its entry in the log. The watch and the entry reach the other
     * store at the same time here, when it wakes up.
     */
    private static void everyWatchKnowsTheCompaction(EtcdCluster etcd, ServerProcess leader) throws Exception {
        ServerProcess other = etcd.cluster().stores().stream()
                .filter(store -> store != leader)
                .findFirst()
                .orElseThrow();
        for (int i = 0; i < COMPACTIONS; i++) {
            long revision = etcd.put(leader, "compacted", "value " + i);
            second(etcd, other, revision);
            other.freeze();
            // The other voter may be slow, and the leader give up. A repeated compaction is refused when the first was
            // done.
            etcd.cluster().await("the compaction", () -> {
                JsonNode answer = etcd.call(leader, "kv/compaction", "{\"revision\":" + revision + "}");
                return answer.has("header") || answer.path("message").asText().endsWith("has been compacted");
            });
            FutureTask<JsonNode> told = new FutureTask<>(() -> second(etcd, other, revision - 1));
            Thread.ofVirtual().start(told);
            other.thaw();
            assertThat(told.get().path("compact_revision").asLong()).isEqualTo(revision);
        }
    }

    /** What a store tells a watch after its creation. */
    private static JsonNode second(EtcdCluster etcd, ServerProcess store, long from)
            throws IOException, InterruptedException {
        try (Stream<JsonNode> answers = etcd.watch(store, from)) {
            return answers.skip(1).findFirst().orElseThrow();
        }
    }

    private static HttpResponse<String> putOfAForeignPage(ServerProcess store) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(EtcdCluster.url(store) + "/v3/kv/put"))
                .header("Origin", "http://other.example")
                .header("Sec-Fetch-Site", "cross-site")
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"" + base64("page") + "\",\"value\":\"eA==\"}"))
                .build();
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        }
    }
}
