package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.disk.FileTree;

import static org.assertj.core.api.Assertions.assertThat;

/** A replica is started again while the files that it received earlier still wait for their deletion. */
class SnapshotOfARestartedReplicaTest extends SimClusterTest {
    private static final int SNAPSHOT_EVERY = 20;

    @Test
    void aLateDeletionOfEarlierFilesDoesNoHarm() throws IOException {
        SimNode late = startFollowerThatNeedsASnapshot(SNAPSHOT_EVERY);
        runUntilFilesAreReceived(late, 1);
        Path earlier = late.receivedFiles().getFirst().getParent();
        late.kill();

        late.start();
        runUntilFilesAreReceived(late, 2);
        FileTree.delete(earlier);
        cluster.world.runFor(5 * SECOND);

        assertThat(late.state(0).applied()).hasSize(10 * SNAPSHOT_EVERY);
    }

    private void runUntilFilesAreReceived(SimNode node, int files) throws IOException {
        for (int i = 0;
                i < 10_000
                        && (node.receiving().isEmpty() || node.receivedFiles().size() < files);
                i++) {
            cluster.world.runFor(SECOND / 1_000);
        }
        assertThat(node.receivedFiles()).hasSize(files);
    }
}
