package dev.ashlar.raft.engine;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * A replica is destroyed while it receives a snapshot, because a silent store has come back. The received files must
 * not stay on the disk.
 */
class SnapshotOfADestroyedReplicaTest extends SimClusterTest {
    private static final int SNAPSHOT_EVERY = 20;

    @Test
    void noReceivedFileStays() {
        SimNode late = startFollowerThatNeedsASnapshot(SNAPSHOT_EVERY);
        for (int i = 0; i < 10_000 && late.receiving().isEmpty(); i++) {
            cluster.world.runFor(SECOND / 1_000);
        }
        assertThat(late.receiving()).as("a snapshot is being received").hasSize(1);
        RaftReplica group = late.group(0);
        var _ = group.node().terminate();
        group.discardSnapshots();
        assertThat(late.receiving()).as("the stream has not ended").hasSize(1);
        cluster.world.runFor(5 * SECOND);
        await().untilAsserted(() -> assertThat(late.receiving()).isEmpty());
    }
}
