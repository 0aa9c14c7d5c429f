package dev.ashlar.acceptance.api;

import java.net.http.HttpRequest.BodyPublishers;
import java.util.function.Function;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.SharedCluster;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A write is forwarded to a leader that is frozen: the store that received the write sends it to the next leader, if it
 * can be applied only once.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LeaderStandsStillTest {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.ONE_SHARD;

    private static final String KEY = "/v1/kv/still";

    private LocalCluster cluster;
    private Api api;

    @BeforeAll
    void start() {
        cluster = SHARED.cluster();
        api = new Api(cluster);
    }

    @Test
    void idempotentWriteSurvivesFrozenLeader() {
        Answer answer = whileLeaderIsFrozen(follower -> api.put(follower, KEY, "written", "Idempotency-Key", "still"));

        assertThat(answer.status()).as(answer.text()).isBetween(200, 201);
        assertThat(api.get(cluster.stores().getFirst(), KEY).text()).isEqualTo("written");
    }

    @Test
    void idempotentTransactionSurvivesFrozenLeader() {
        Answer answer = whileLeaderIsFrozen(follower -> api.send(
                follower,
                "POST",
                "/v1/txn",
                BodyPublishers.ofString("{\"if\":[{\"key\":\"txn\",\"absent\":true}],"
                        + "\"then\":[{\"op\":\"put\",\"key\":\"txn\",\"text\":\"once\"}]}"),
                "Idempotency-Key",
                "still-txn"));

        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        assertThat(answer.text()).contains("\"succeeded\":true");
    }

    /** The response of a follower. A write may take 10 s, which is time for several elections. */
    private Answer whileLeaderIsFrozen(Function<ServerProcess, Answer> write) {
        ServerProcess leader = api.leader("still");
        ServerProcess follower = api.follower("still");
        leader.freeze();
        Answer answer = write.apply(follower);
        leader.thaw();
        cluster.awaitReady(leader);
        cluster.awaitLeaders();
        return answer;
    }
}
