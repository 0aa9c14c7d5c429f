package dev.ashlar.acceptance.api;

import java.net.http.HttpRequest.BodyPublishers;
import java.util.function.BiFunction;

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

    /** Number of attempts: on a busy machine an election may take longer than a write waits. */
    private static final int TRIES = 5;

    private LocalCluster cluster;
    private Api api;

    @BeforeAll
    void start() {
        cluster = SHARED.cluster();
        api = new Api(cluster);
    }

    @Test
    void idempotentWriteSurvivesFrozenLeader() {
        Answer answer = whileLeaderIsFrozen(
                (follower, i) -> api.put(follower, KEY, "written " + i, "Idempotency-Key", "still-" + i));

        assertThat(answer.status()).as(answer.text()).isBetween(200, 201);
        assertThat(api.get(cluster.stores().getFirst(), KEY).text()).startsWith("written ");
    }

    @Test
    void idempotentTransactionSurvivesFrozenLeader() {
        Answer answer = whileLeaderIsFrozen((follower, i) -> api.send(
                follower,
                "POST",
                "/v1/txn",
                BodyPublishers.ofString("{\"if\":[{\"key\":\"txn" + i + "\",\"absent\":true}],"
                        + "\"then\":[{\"op\":\"put\",\"key\":\"txn" + i + "\",\"text\":\"once\"}]}"),
                "Idempotency-Key",
                "txn-" + i));

        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        assertThat(answer.text()).contains("\"succeeded\":true");
    }

    /** The first response of a follower that is not "outcome unknown", or the last one. */
    private Answer whileLeaderIsFrozen(BiFunction<ServerProcess, Integer, Answer> write) {
        Answer answer = null;
        for (int i = 0; i < TRIES && (answer == null || answer.status() == 504); i++) {
            ServerProcess leader = api.leader("still");
            ServerProcess follower = api.follower("still");
            leader.freeze();
            try {
                answer = write.apply(follower, i);
            } finally {
                leader.thaw();
            }
            cluster.awaitReady(leader);
            cluster.awaitLeaders();
        }
        return answer;
    }
}
