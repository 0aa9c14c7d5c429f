package dev.ashlar.raft.engine;

import java.time.Duration;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A process that does not start one of its replicas, because the replica is damaged or lacks disk space. The shared log
 * still has its entries.
 */
class IdleReplicaTest extends SimClusterTest {
    private static final int SEGMENTS_TARGET = 4;

    @Test
    void itsEntriesDoNotPinTheLogAndAreThereWhenItStarts() {
        cluster = new SimCluster(31, 3, 2, 100, directory);
        cluster.logTargetBytes = SEGMENTS_TARGET * (64 << 10);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        write(1, 20);
        SimNode node = cluster.follower(1);
        node.kill();
        node.idle.add(1);
        node.start();
        cluster.world.runFor(4 * SECOND);

        write(0, 4_000);
        assertThat(node.runs(1)).isFalse();
        Awaitility.await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> assertThat(node.logSegments())
                .isLessThan(4 * SEGMENTS_TARGET));

        node.startIdle(1);
        assertThat(node.state(1).applied()).isEmpty();
        cluster.world.runFor(5 * SECOND);
        assertThat(node.state(1).applied()).hasSize(20);
        assertThat(cluster.nodes())
                .as("they come from its own log")
                .allMatch(each -> each.state(1).snapshotsAsked() == 0);
        cluster.checkConverged();
    }

    private void write(int group, int count) {
        for (int i = 0; i < count; i++) {
            cluster.submit(group, 1_000);
            cluster.world.runFor(SECOND / 100);
        }
    }
}
