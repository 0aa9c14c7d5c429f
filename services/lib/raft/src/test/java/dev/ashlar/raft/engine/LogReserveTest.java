package dev.ashlar.raft.engine;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

import dev.ashlar.raft.CommittedEntry;
import dev.ashlar.raft.log.SharedLog;
import dev.ashlar.raft.log.SnapshotMark;

import static org.assertj.core.api.Assertions.assertThat;

class LogReserveTest extends SimClusterTest {
    private static final int SNAPSHOT_EVERY = 100;
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final int ENTRY_BYTES = 8 << 10;

    private void start(LogReserve reserve, int groups) {
        cluster = new SimCluster(21, 3, groups, SNAPSHOT_EVERY, directory);
        cluster.reserve = reserve;
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
    }

    private void write(int group, int entries, int bytes) {
        for (int i = 0; i < entries; i++) {
            cluster.submit(group, bytes);
            // Longer than a sync, so that each command is an entry.
            cluster.world.runFor(SECOND / 5);
        }
        cluster.world.runFor(2 * SECOND);
    }

    private void restartOneByOne() {
        for (SimNode node : cluster.nodes()) {
            node.kill();
            cluster.world.runFor(3 * SECOND);
            write(0, 5, 0);
            node.start();
            cluster.world.runFor(3 * SECOND);
        }
    }

    private static List<CommittedEntry> kept(SimNode node, int group) {
        return SimCluster.committedEntries(node.group(group));
    }

    /** Why the reserve exists. Followers keep the most that a leader would keep for a reader that lags. */
    @Test
    void entriesForLaggingFollowersAreFewAndEndWithARestart() {
        start(LogReserve.OFF, 1);
        write(0, 3 * SNAPSHOT_EVERY, 0);
        assertThat(kept(cluster.follower(0), 0).getFirst().index()).isEqualTo(3 * SNAPSHOT_EVERY - 9);

        restartOneByOne();

        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(kept(node, 0).getFirst().index()).isEqualTo(3 * SNAPSHOT_EVERY + 1));
    }

    @Test
    void everyReplicaKeepsAllEntriesThroughKills() {
        start(LogReserve.ON, 1);
        write(0, 3 * SNAPSHOT_EVERY, 0);

        restartOneByOne();

        assertThat(cluster.nodes()).allSatisfy(node -> {
            assertThat(kept(node, 0).getFirst().index()).isEqualTo(2);
            assertThat(kept(node, 0)).hasSizeGreaterThan(3 * SNAPSHOT_EVERY + 15);
        });
        cluster.checkConverged();
    }

    @Test
    void aProcessWithoutReserveReleasesItAtItsStart() {
        start(LogReserve.ON, 1);
        write(0, 3 * SNAPSHOT_EVERY, 0);

        cluster.reserve = LogReserve.OFF;
        restartOneByOne();

        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(kept(node, 0).getFirst().index()).isEqualTo(3 * SNAPSHOT_EVERY + 1));
        cluster.checkConverged();
    }

    @Test
    void theLogKeepsItsTargetSizeAndNearlyAllOfItIsReadable() {
        start(LogReserve.ON, 3);

        write(0, 500, ENTRY_BYTES);

        assertThat(cluster.acknowledgedCount()).isEqualTo(500);
        assertThat(cluster.nodes()).allSatisfy(node -> assertThat(kept(node, 0).size() * ENTRY_BYTES)
                .isBetween(5 * SEGMENT_BYTES, 8 * SEGMENT_BYTES));
        Awaitility.await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(node.logSegments()).isLessThanOrEqualTo(13)));
    }

    @Test
    void theReserveOfAnIdleGroupIsReleasedAndNotMoved() {
        start(LogReserve.ON, 2);
        write(1, 3 * SNAPSHOT_EVERY, 0);

        write(0, 200, ENTRY_BYTES);

        assertThat(cluster.nodes()).allSatisfy(node -> assertThat(kept(node, 1)).hasSizeLessThan(20));
    }

    @Test
    void aBusyGroupGetsTheEntriesThatOthersDoNotUse() {
        start(new LogReserve(150), 3);

        write(0, 5 * SNAPSHOT_EVERY, 0);

        long unneeded = 5 * SNAPSHOT_EVERY - SNAPSHOT_EVERY / 10;
        assertThat(kept(cluster.follower(0), 0).getFirst().index()).isEqualTo(unneeded - 150 + 1);
        assertThat(new LogReserve(150).share(10, 500, 100)).isEqualTo(70);
    }

    @Test
    void aDiskThatRunsShortLosesTheReserveAndTakesAllWrites() {
        start(LogReserve.ON, 1);
        write(0, 3 * SNAPSHOT_EVERY, 1 << 10);
        SimNode node = cluster.follower(0);
        assertThat(kept(node, 0).getFirst().index()).isEqualTo(2);

        node.usableBytes = SEGMENT_BYTES;

        // The log measures the disk on a thread of its own, also when nothing is written.
        Awaitility.await().pollInSameThread().atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
            cluster.world.runFor(SECOND);
            assertThat(kept(node, 0).getFirst().index()).isGreaterThan(SNAPSHOT_EVERY);
        });
        write(0, 5, 1 << 10);
        assertThat(node.logIsFull()).isFalse();
        cluster.checkConverged();
    }

    @Test
    void aReplicaThatDoesNotRunGivesUpTheReserveBeforeItsOldestMark() {
        start(LogReserve.ON, 2);
        write(1, 8 * SNAPSHOT_EVERY, 0);
        SimNode node = cluster.follower(1);
        node.kill();
        node.idle.add(1);
        node.start();
        cluster.world.runFor(4 * SECOND);

        write(0, 300, ENTRY_BYTES);
        node.startIdle(1);

        assertThat(kept(node, 1).getFirst().index()).isEqualTo(5 * SNAPSHOT_EVERY + 1);
        cluster.world.runFor(4 * SECOND);
        cluster.checkConverged();
    }

    @Test
    void entriesOfADeposedLeaderBelowASnapshotAreNoReserve() throws IOException {
        start(LogReserve.ON, 1);
        write(0, 20, 0);
        SimNode node = cluster.follower(0);
        CommittedEntry last = kept(node, 0).getLast();
        node.state(0).advance(last.index() + 1);
        node.state(0).write();
        node.state(0).flush();
        node.kill();
        // A crash after the state has installed a snapshot, and before the log has released the older entries.
        try (SharedLog log = node.openLog()) {
            log.append(0, last.index() + 1, last.term(), last.type(), last.payload());
            log.writeSnapshot(
                    0, new SnapshotMark(last.index() + 1, last.term() + 1, 0, cluster.voters(), List.of()), false);
            log.writeTerm(0, last.term() + 1, "");
        }

        node.start();

        assertThat(kept(node, 0)).isEmpty();
    }
}
