package dev.ashlar.raft.engine;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Under load a follower writes several entries at once and shows them a few milliseconds later, while a leader shows
 * its entries immediately.
 */
class FollowersWriteLessOftenTest extends SimClusterTest {
    private static final long MS = 1_000_000L;

    private SimNode leader;
    private SimNode follower;

    @BeforeEach
    void start() {
        cluster = new SimCluster(5, 3, 1, 10_000, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        leader = cluster.leader(0).orElseThrow();
        follower = cluster.nodes().stream()
                .filter(node -> node != leader)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aFollowerUnderLoadWritesSeveralEntriesAtOnceAndNeverLagsFar() {
        int leaderBefore = leader.state(0).writes();
        int followerBefore = follower.state(0).writes();
        for (int i = 0; i < 2_000; i++) {
            cluster.submit(0);
            cluster.world.runFor(MS);
        }
        int entries = leader.state(0).writes() - leaderBefore;
        assertThat(follower.state(0).writes() - followerBefore)
                .isLessThanOrEqualTo((int) (2_000 * MS / WritePace.PERIOD_NANOS * 11 / 10))
                .isLessThan(entries * 3 / 4);
        // The message with the last commit index may take as long as a write.
        cluster.world.runFor(200 * MS);
        assertThat(follower.state(0).applied())
                .isEqualTo(leader.state(0).applied())
                .hasSize(2_000);
    }

    @Test
    void aNewLeaderShowsEveryAcknowledgedWrite() {
        for (int round = 0; round < 20; round++) {
            for (int i = 0; i < 20; i++) {
                cluster.submit(0);
                cluster.world.runFor(MS);
            }
            SimNode next = cluster.nodes().get(round % 3);
            cluster.leader(0).orElseThrow().transfer(0, cluster.member(next.id));
            // The cluster checks after every turn that a replica with a lease shows every acknowledged write.
            cluster.world.runFor(SECOND);
        }
        cluster.checkConverged();
    }
}
