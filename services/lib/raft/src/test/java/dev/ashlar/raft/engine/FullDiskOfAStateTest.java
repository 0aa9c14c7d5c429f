package dev.ashlar.raft.engine;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Entries applied while the disk of the state was full are written, and their outcomes reported, as soon as there is
 * space (S9).
 */
class FullDiskOfAStateTest extends SimClusterTest {
    private static final long MS = 1_000_000L;

    @Test
    void waitingClientsGetTheirOutcomeWithoutAnotherCommand() {
        cluster = new SimCluster(8, 3, 1, 1_000, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        SimState state = cluster.leader(0).orElseThrow().state(0);
        state.diskFull(true);
        cluster.submit(0);
        cluster.world.runFor(200 * MS);
        assertThat(cluster.acknowledgedCount()).isZero();
        state.diskFull(false);
        cluster.world.runFor(SECOND);
        assertThat(cluster.acknowledgedCount()).isEqualTo(1);
        assertThat(state.applied()).hasSize(1);
        cluster.checkConverged();
    }

    /** Regression: the store held its forwarded requests behind one slow request to a healthy leader. */
    @Test
    void aFollowerThatReadsNoHeartbeatsDoesNotTakeItsLeaderForSilent() {
        cluster = new SimCluster(8, 3, 1, 1_000, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        SimNode leader = cluster.leader(0).orElseThrow();
        SimNode follower = cluster.node(cluster.others(leader).iterator().next());

        follower.state(0).diskFull(true);
        cluster.submit(0);
        cluster.world.runFor(SECOND);

        assertThat(follower.engine().blocked()).as("setup").isTrue();
        assertThat(follower.group(0).isLeaderSilent()).isFalse();
    }

    @Test
    void aLeaderAnswersNoReadsWhileItsStateLacksCommittedEntries() {
        cluster = new SimCluster(8, 3, 1, 1_000, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        SimNode leader = cluster.leader(0).orElseThrow();
        assertThat(leader.servesRead(0)).isTrue();

        leader.state(0).diskFull(true);
        cluster.submit(0);
        cluster.world.runFor(100 * MS);
        assertThat(leader.servesRead(0)).isFalse();

        leader.state(0).diskFull(false);
        cluster.world.runFor(200 * MS);
        assertThat(leader.servesRead(0)).isTrue();
    }
}
