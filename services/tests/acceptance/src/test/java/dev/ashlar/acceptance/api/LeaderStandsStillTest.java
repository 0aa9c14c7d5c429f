package dev.ashlar.acceptance.api;

import org.junit.jupiter.api.Test;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A write is forwarded to a leader that is frozen: the store that received the write sends it to the next leader, if it
 * can be applied only once.
 */
class LeaderStandsStillTest {
    private static final String KEY = "/v1/kv/still";

    /** Number of attempts: on a busy machine an election may take longer than a write waits. */
    private static final int TRIES = 5;

    @Test
    void idempotentWriteSurvivesFrozenLeader() {
        try (LocalCluster cluster = LocalCluster.start("leader-stands-still", new ClusterSize(3, 1, 1))) {
            Api api = new Api(cluster);
            cluster.stores().forEach(cluster::awaitReady);
            Answer answer = null;
            for (int i = 0; i < TRIES && (answer == null || answer.status() == 504); i++) {
                ServerProcess leader = api.leader("still");
                ServerProcess follower = api.follower("still");
                leader.freeze();
                try {
                    answer = api.put(follower, KEY, "written " + i, "Idempotency-Key", "still-" + i);
                } finally {
                    leader.thaw();
                }
                cluster.awaitReady(leader);
                cluster.awaitLeaders();
            }
            assertThat(answer.status()).as(answer.text()).isBetween(200, 201);
            assertThat(api.get(cluster.stores().getFirst(), KEY).text()).startsWith("written ");
        }
    }
}
