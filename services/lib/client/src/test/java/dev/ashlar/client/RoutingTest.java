package dev.ashlar.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Two stores, one shard: store-0 is the one that the client was told of. */
@Tag("slow")
class RoutingTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final ScriptedStore given = new ScriptedStore();
    private final ScriptedStore other = new ScriptedStore();

    @BeforeEach
    void answers() {
        given.answers(200, "given", "Ashlar-Served-By", "store-0");
        other.answers(200, "other", "Ashlar-Served-By", "store-1");
        other.cluster("{}");
    }

    @AfterEach
    void close() {
        given.close();
        other.close();
    }

    private static String cluster(String first, String second, int leader) {
        return """
                {"stores":[{"name":"store-0","http_address":"%s"},{"name":"store-1","http_address":"%s"}],
                 "shards":[{"shard":0,"leader_replica":%d,"replicas":[{"store":"store-0.aa","replica":1,"kind":"voter"},
                 {"store":"store-1.bb","replica":2,"kind":"voter"}]}]}
                """.formatted(first, second, leader);
    }

    private AshlarClient client() {
        return AshlarClient.builder().endpoints(given.url()).timeout(LONG).build();
    }

    private static void await(BooleanSupplier condition) {
        Awaitility.await().atMost(LONG).until(condition::getAsBoolean);
    }

    private static String read(AshlarClient client) {
        return client.get("k").orElseThrow().text();
    }

    @Test
    void aCallGoesToTheLeaderOnceItIsKnownAndNeverWaitsForThat() {
        given.cluster(cluster(given.address(), other.address(), 2));
        try (AshlarClient client = client()) {
            assertThat(read(client)).isEqualTo("given");
            await(() -> read(client).equals("other"));
            int before = given.asked.size();
            read(client);
            assertThat(given.asked).hasSize(before);
        }
    }

    /** As behind a mapped port: the cluster advertises an address at which another cluster listens. */
    @Test
    void anAdvertisedAddressOfAnotherClusterGetsNoCall() {
        String map = cluster(given.address(), other.address(), 2).substring(1);
        given.cluster("{\"cluster_id\":\"ours\"," + map);
        other.cluster("{\"cluster_id\":\"theirs\"," + map);
        try (AshlarClient client = client()) {
            await(() -> read(client).equals("other") || other.askedForCluster.size() >= 2);

            assertThat(other.asked).isEmpty();
        }
    }

    @Test
    void allKeysOfAKeyspaceGoToTheLeaderOfShardZero() {
        String secondShard =
                "{\"shard\":1,\"leader_replica\":1,\"replicas\":[{\"store\":\"store-0.aa\",\"replica\":1,\"kind\":\"voter\"}]}]}";
        given.cluster(cluster(given.address(), other.address(), 2).strip().replaceFirst("]}$", "," + secondShard));
        try (AshlarClient client = AshlarClient.builder()
                .endpoints(given.url())
                .keyspace("team-a")
                .timeout(LONG)
                .build()) {
            await(() -> read(client).equals("other"));

            for (int i = 0; i < 20; i++) {
                assertThat(client.get("key" + i).orElseThrow().text()).isEqualTo("other");
            }
            assertThat(other.asked).allMatch(asked -> asked.uri().startsWith("/v1/keyspaces/team-a/kv/k"));
        }
    }

    @Test
    void manyReadsAtOnceGoToAllVoters() throws Exception {
        given.cluster(cluster(given.address(), other.address(), 2));
        other.cluster(cluster(given.address(), other.address(), 2));
        try (AshlarClient client = client();
                ExecutorService threads = Executors.newCachedThreadPool()) {
            await(() -> read(client).equals("other"));
            other.hesitates(Duration.ofMillis(100));
            List<Callable<String>> many = Collections.nCopies(3 * Sender.LEADER_READS_MAX, () -> read(client));

            Awaitility.await().atMost(LONG).until(() -> {
                int before = given.asked.size();
                threads.invokeAll(many);
                return given.asked.size() > before;
            });

            assertThat(read(client)).as("a lone read").isEqualTo("other");
        }
    }

    @Test
    void aVoterThatRefusesGetsNoMoreReads() throws Exception {
        try (ScriptedStore cutOff = new ScriptedStore().refuses(503, "no_leader");
                AshlarClient client = client();
                ExecutorService threads = Executors.newCachedThreadPool()) {
            Stream.of(given, cutOff).forEach(store -> store.cluster(cluster(given.address(), cutOff.address(), 1)));
            given.hesitates(Duration.ofMillis(100));
            List<Callable<String>> many = Collections.nCopies(3 * Sender.LEADER_READS_MAX, () -> read(client));
            Awaitility.await().atMost(LONG).until(() -> !threads.invokeAll(many).isEmpty() && !cutOff.asked.isEmpty());
            int refused = cutOff.asked.size();

            threads.invokeAll(many);

            assertThat(cutOff.asked).hasSize(refused);
        }
    }

    @Test
    void anAnswerThatAnotherStoreServedHasTheMapFetchedAgain() {
        given.cluster(cluster(given.address(), other.address(), 2));
        try (AshlarClient client = client()) {
            await(() -> read(client).equals("other"));
            // The leader changes, and store-1 forwards.
            other.cluster(cluster(given.address(), other.address(), 1));
            given.cluster(cluster(given.address(), other.address(), 1));
            other.answers(200, "forwarded", "Ashlar-Served-By", "store-0");
            // One answer is left of the old script.
            await(() -> read(client).equals("given"));
        }
        assertThat(given.askedForCluster.size() + other.askedForCluster.size()).isLessThan(30);
    }

    @Test
    void aLeaderThatCannotBeReachedCostsNoCallAnything() {
        given.cluster(cluster(given.address(), ScriptedStore.deadAddress(), 2));
        try (AshlarClient client = client()) {
            read(client);
            await(() -> given.askedForCluster.size() >= 2);
            assertThat(read(client)).isEqualTo("given");
        }
    }

    @Test
    void aLeaderThatDiesIsReplacedByTheGivenEndpointsWithinTheCall() {
        given.cluster(cluster(given.address(), other.address(), 2));
        try (AshlarClient client = client()) {
            await(() -> read(client).equals("other"));
            other.close();
            assertThat(read(client)).isEqualTo("given");
        }
    }

    @Test
    void aClientThatIsToldNotToAsksNobodyForTheCluster() {
        given.cluster(cluster(given.address(), other.address(), 2));
        try (AshlarClient client =
                AshlarClient.builder().endpoints(given.url()).toLeaders(false).build()) {
            for (int i = 0; i < 20; i++) {
                assertThat(read(client)).isEqualTo("given");
            }
        }
        assertThat(given.askedForCluster).isEmpty();
    }
}
