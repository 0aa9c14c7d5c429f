package dev.ashlar.raft.engine;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * After a restart the log begins at the last snapshot mark. MicroRaft's next snapshot would truncate by a count from
 * its own index, and assume entries before that mark.
 */
class SnapshotOfTruncatedLogTest extends SimClusterTest {
    private static final int SNAPSHOT_EVERY = 1_000;

    @Test
    void aSnapshotAssumesNoMissingEntries() {
        cluster = new SimCluster(14, 3, 2, SNAPSHOT_EVERY, directory);
        // A single segment: the log is truncated again and again, and could keep more than all of the small entries.
        cluster.logTargetBytes = 64 << 10;
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        write(0, SNAPSHOT_EVERY - 60, 1 << 10);
        SimNode follower = cluster.follower(0);
        follower.kill();
        follower.start();
        cluster.world.runFor(4 * SECOND);
        write(0, 80, 0);
        // The other group's entries fill the segment, so this group must release its old entries. The simulation fails
        // when an engine stops.
        write(1, 200, 1 << 10);
        cluster.world.runFor(10 * SECOND);
        assertThat(cluster.acknowledgedPerGroup()).containsExactly(SNAPSHOT_EVERY + 20, 200);
        cluster.checkConverged();
    }

    private void write(int group, int entries, int bytes) {
        for (int i = 0; i < entries; i++) {
            cluster.submit(group, bytes);
            cluster.world.runFor(SECOND / 50);
        }
    }
}
