package dev.ashlar.raft.engine;

import java.time.Duration;
import java.util.List;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The entries kept for slow followers are bounded in bytes, not only in number: large entries would otherwise fill
 * every disk (S9).
 */
@Tag("slow")
class LogOfLargeEntriesTest extends SimClusterTest {
    /** MicroRaft keeps 400 entries after a snapshot: 3.2 MB, in a log with a target of half a megabyte. */
    private static final int SNAPSHOT_EVERY = 4_000;

    private static final int ENTRY_BYTES = 8 << 10;
    private static final int ENTRIES = 1_000;
    /** Twice the target size, including segments kept for reuse. The entries alone would take 50. */
    private static final int SEGMENTS_MAX = 16;

    @BeforeEach
    void start() {
        cluster = new SimCluster(12, 3, 1, SNAPSHOT_EVERY, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
    }

    private void write() {
        for (int i = 0; i < ENTRIES; i++) {
            cluster.submit(0, ENTRY_BYTES);
            cluster.world.runFor(SECOND / 50);
        }
        cluster.world.runFor(10 * SECOND);
    }

    /**
     * The log deletes files on a thread of its own, in real time. A thousand entries of virtual time may be ahead of
     * it.
     */
    private static void assertLogsAreSmall(List<SimNode> nodes) {
        Awaitility.await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> assertThat(nodes)
                .allSatisfy(node -> assertThat(node.logSegments()).as(node.id).isLessThanOrEqualTo(SEGMENTS_MAX)));
    }

    @Test
    void theLogKeepsItsTargetSizeOnEveryDisk() {
        write();
        assertThat(cluster.acknowledgedCount()).isEqualTo(ENTRIES);
        assertLogsAreSmall(cluster.nodes());
    }

    @Test
    void theLogKeepsItsTargetSizeWhileAFollowerIsDownAndCatchesUp() {
        SimNode late = cluster.follower(0);
        late.kill();
        write();
        assertLogsAreSmall(cluster.nodes().stream().filter(node -> node != late).toList());
        late.start();
        cluster.world.runFor(10 * SECOND);
        cluster.checkConverged();
    }

    /**
     * The log is truncated twice a second then. The copy for the slow follower must still be usable when it is
     * complete.
     */
    @Test
    void aFollowerCatchesUpUnderWrites() {
        SimNode late = cluster.follower(0);
        late.kill();
        write();
        late.start();
        for (int i = 0; i < ENTRIES; i++) {
            cluster.submit(0, ENTRY_BYTES);
            cluster.world.runFor(SECOND / 50);
        }
        assertThat(late.group(0).status().lagEntries())
                .as("it is there while they go on")
                .isLessThan(10);
        assertThat(cluster.nodes().stream()
                        .mapToInt(node -> node.state(0).snapshotsAsked())
                        .sum())
                .isEqualTo(1);
    }

    /**
     * Several groups with small and large entries: the groups that a node leads share half of its log, whatever their
     * number.
     */
    @Test
    void theLogKeepsItsTargetSizeWithSeveralGroupsAndAnIdleOne() {
        stop();
        cluster = new SimCluster(13, 3, 4, SNAPSHOT_EVERY, directory.resolve("several"));
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        SimNode late = cluster.follower(0);
        late.kill();
        for (int i = 0; i < ENTRIES; i++) {
            cluster.submit(i % 3, ENTRY_BYTES);
            cluster.world.runFor(SECOND / 50);
        }
        cluster.world.runFor(10 * SECOND);
        assertLogsAreSmall(cluster.nodes().stream().filter(node -> node != late).toList());
        late.start();
        cluster.world.runFor(10 * SECOND);
        cluster.checkConverged();
    }
}
