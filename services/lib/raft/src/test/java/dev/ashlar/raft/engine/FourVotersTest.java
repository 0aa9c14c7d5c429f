package dev.ashlar.raft.engine;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Four voters need three votes to elect a leader, but only two copies to commit: during a repair two voters may be
 * down.
 */
class FourVotersTest extends SimClusterTest {
    @Test
    void aLeaderWithOneOfThreeFollowersCommits() {
        cluster = new SimCluster(7, 4, 1, 1_000, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        SimNode leader = cluster.leader(0).orElseThrow();
        cluster.nodes().stream().filter(node -> node != leader).limit(2).forEach(SimNode::kill);
        cluster.world.runFor(10 * SECOND);
        assertThat(cluster.leader(0)).contains(leader);
        int acknowledged = cluster.acknowledgedCount();
        cluster.submit(0);
        cluster.world.runFor(SECOND);
        assertThat(cluster.acknowledgedCount()).isEqualTo(acknowledged + 1);
    }
}
