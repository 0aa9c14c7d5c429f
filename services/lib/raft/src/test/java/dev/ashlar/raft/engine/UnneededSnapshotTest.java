package dev.ashlar.raft.engine;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * While a follower receives a snapshot, a replica becomes leader whose log still has all missing entries. The shard is
 * idle from then on, and the received files must be deleted without waiting for the next entry.
 */
class UnneededSnapshotTest extends SimClusterTest {
    private static final int ENTRY_BYTES = 8 << 10;
    private static final int ENTRIES = 200;

    @Test
    void itsFilesAreDeletedWithoutAnotherEntry() {
        cluster = new SimCluster(3, 3, 1, 4_000, directory);
        SimNode keepsLog = cluster.nodes().getFirst();
        long small = cluster.logTargetBytes;
        cluster.logTargetBytes = 1 << 30;
        keepsLog.start();
        cluster.logTargetBytes = small;
        SimNode leads = cluster.nodes().get(1);
        leads.start();
        SimNode late = cluster.nodes().getLast();
        late.start();
        cluster.world.runFor(4 * SECOND);
        lead(leads);
        late.kill();
        for (int i = 0; i < ENTRIES; i++) {
            cluster.submit(0, ENTRY_BYTES);
            cluster.world.runFor(SECOND / 50);
        }
        late.start();
        for (int i = 0; i < 10_000 && late.receiving().isEmpty(); i++) {
            cluster.world.runFor(SECOND / 1_000);
        }
        assertThat(late.receiving()).as("a snapshot is being received").hasSize(1);
        // Frames of the old leader are lost, but its snapshot files arrive.
        cluster.world.rule(leads.id, late.id, new SimWorld.Rule(0.999_999, 0, false));
        lead(keepsLog);
        cluster.world.runFor(5 * SECOND);

        assertThat(late.state(0).applied()).hasSize(ENTRIES);
        assertThat(late.group(0).snapshotBytes()).isZero();
        // A file may be deleted while the directory is listed.
        await().ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(late.receivedFiles()).as("on the disk").isEmpty());
    }

    private void lead(SimNode node) {
        SimNode before = cluster.leader(0).orElseThrow();
        if (before != node) {
            before.transfer(0, cluster.member(node.id));
            cluster.world.runFor(2 * SECOND);
        }
        assertThat(cluster.leader(0)).contains(node);
    }
}
