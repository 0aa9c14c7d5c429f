package dev.ashlar.raft.engine;

import java.util.Set;
import java.util.stream.Collectors;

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

    /**
     * Regression: a new leader committed with two copies, while the former leader, whose removal of a voter nobody knew of,
     * was elected by the other two of its three voters.
     */
    @Test
    void aNewLeaderNeedsThreeCopiesOfItsFirstEntry() {
        cluster = new SimCluster(7, 4, 1, 1_000, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        SimNode former = cluster.leader(0).orElseThrow();
        SimNode removed = cluster.follower(0);
        cluster.world.isolate(former.id, cluster.others(former));
        var unused = former.remove(0, cluster.member(removed.id));
        for (int step = 0;
                step < 1_000_000
                        && cluster.leader(0).filter(node -> node != former).isEmpty();
                step++) {
            cluster.world.runFor(10_000);
        }
        SimNode next = cluster.leader(0).orElseThrow();
        SimNode lagging = cluster.nodes().stream()
                .filter(node -> node != former && node != removed && node != next)
                .findFirst()
                .orElseThrow();
        Set<String> others = cluster.others(former).stream()
                .filter(id -> !id.equals(lagging.id))
                .collect(Collectors.toSet());
        cluster.world.heal();
        cluster.world.isolate(former.id, others);
        cluster.world.isolate(lagging.id, others);

        cluster.submit(0);
        cluster.world.runFor(10 * SECOND);

        assertThat(cluster.leader(0)).contains(former);
        assertThat(cluster.acknowledgedCount())
                .as("writes that the former leader would overwrite")
                .isZero();
    }
}
