package dev.ashlar.raft.engine;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A follower needs a snapshot that does not fit on its disk, and its leader offers the snapshot again and again (S9).
 */
class SnapshotWithoutDiskSpaceTest extends SimClusterTest {
    private static final int SNAPSHOT_EVERY = 20;

    @Test
    void itIsNotFetchedAgainUntilThereIsSpaceOrItMayBeSmaller() {
        SimNode late = oneThatIsLate(5);
        needed(1);
        late.start();
        cluster.world.runFor(60 * SECOND);
        assertThat(asked())
                .as("this disk has a byte free, but that is not looked at all the time")
                .isBetween(4, 7);
        RaftReplica group = late.group(0);
        assertThat(group.lacksDiskSpace()).isTrue();
        assertThat(group.status().lagEntries())
                .as("it has none of them in its log")
                .isGreaterThan(8 * SNAPSHOT_EVERY);

        needed(Long.MAX_VALUE);
        cluster.world.runFor(15 * SECOND);
        int before = asked();
        needed(0);
        cluster.world.runFor(9 * 60 * SECOND);
        assertThat(asked()).as("it needed more than there is").isEqualTo(before);
        cluster.world.runFor(2 * 60 * SECOND);
        assertThat(late.state(0).applied()).hasSize(10 * SNAPSHOT_EVERY);
        assertThat(group.lacksDiskSpace()).isFalse();
        assertThat(group.status().lagEntries()).isZero();
        cluster.checkConverged();
    }

    /** Other writers have filled the disk since the files arrived. */
    @Test
    void aReceivedSnapshotIsInstalledWhenThereIsSpace() {
        SimNode late = oneThatIsLate(6);
        late.start();
        SimState state = late.state(0);
        RaftReplica group = late.group(0);
        state.roomToInstall(false);
        cluster.world.runFor(20 * SECOND);
        assertThat(group.fault()).isEmpty();
        assertThat(group.lacksDiskSpace()).isTrue();
        assertThat(state.applied()).hasSizeLessThan(10 * SNAPSHOT_EVERY);
        assertThat(state.readersKeptOut()).as("it answers reads meanwhile").isFalse();

        state.roomToInstall(true);
        cluster.world.runFor(2 * SECOND);
        assertThat(state.applied()).hasSize(10 * SNAPSHOT_EVERY);
        assertThat(state.readersKeptOut()).isTrue();
        assertThat(group.lacksDiskSpace()).isFalse();
        cluster.submit(0);
        cluster.world.runFor(SECOND);
        assertThat(state.applied()).hasSize(10 * SNAPSHOT_EVERY + 1);
        cluster.checkConverged();
    }

    /** Returns a follower that is down and whose missing entries the leader has mostly released. */
    private SimNode oneThatIsLate(long seed) {
        cluster = new SimCluster(seed, 3, 1, SNAPSHOT_EVERY, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        SimNode late = cluster.follower(0);
        late.kill();
        for (int i = 0; i < 10 * SNAPSHOT_EVERY; i++) {
            cluster.submit(0);
            cluster.world.runFor(SECOND / 50);
        }
        return late;
    }

    private void needed(long bytes) {
        cluster.nodes().forEach(node -> node.state(0).snapshotNeeds(bytes));
    }

    private int asked() {
        return cluster.nodes().stream()
                .mapToInt(node -> node.state(0).snapshotsAsked())
                .sum();
    }
}
