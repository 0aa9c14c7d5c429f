package dev.ashlar.raft.engine;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.raft.GroupStatus;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A shard is idle after a membership change, its log begins after that change, and a voter that needs a snapshot comes
 * back.
 */
class SnapshotAfterMembershipChangeTest extends SimClusterTest {
    private static final int WRITES = 50;

    private SimNode leader;
    private SimNode late;

    @BeforeEach
    void shrinkTheLogBehindAChange() {
        cluster = new SimCluster(4, 4, 1, 1_000, directory);
        SimNode learner = cluster.nodes().getLast();
        cluster.learner = learner.id;
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        leader = cluster.leader(0).orElseThrow();
        late = cluster.follower(0);
        late.kill();
        for (int i = 0; i < WRITES; i++) {
            cluster.submit(0);
            cluster.world.runFor(SECOND / 50);
        }
        cluster.world.runFor(SECOND);
        leader.remove(0, cluster.member(learner.id));
        cluster.world.runFor(SECOND);
        GroupStatus status = leader.group(0).status();
        assertThat(status.membersIndex()).as("the change is the last entry").isEqualTo(status.lastIndex());
        cluster.nodes().stream().filter(SimNode::isUp).forEach(node -> node.group(0)
                .shrinkLog(0));
    }

    @Test
    void oneCopyOfTheStateIsEnough() {
        late.start();
        cluster.world.runFor(10 * SECOND);

        assertThat(late.state(0).applied()).hasSize(WRITES);
        assertThat(leader.state(0).snapshotsAsked()).isEqualTo(1);
    }

    /**
     * Each snapshot that is older than the offered one costs the leader a checkpoint and is useless for the follower.
     */
    @Test
    void outdatedSnapshotsAreRequestedLessAndLessOften() {
        cluster.nodes().forEach(node -> node.state(0).snapshotsAreOld(true));
        late.start();
        cluster.world.runFor(60 * SECOND);
        assertThat(leader.state(0).snapshotsAsked()).isBetween(3, 8);

        cluster.nodes().forEach(node -> node.state(0).snapshotsAreOld(false));
        cluster.world.runFor(70 * SECOND);
        assertThat(late.state(0).applied()).hasSize(WRITES);
    }
}
