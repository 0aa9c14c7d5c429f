package dev.ashlar.raft.engine;

import java.nio.file.Path;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Base class of tests with one simulated cluster, whose processes end with the test. */
abstract class SimClusterTest {
    static final long SECOND = 1_000_000_000L;

    @TempDir
    Path directory;

    SimCluster cluster;

    @AfterEach
    void stop() {
        cluster.nodes().forEach(SimNode::kill);
    }

    /** Starts a cluster of three, and returns a follower that has just come back after missing ten snapshots. */
    SimNode startFollowerThatNeedsASnapshot(int snapshotEvery) {
        cluster = new SimCluster(7, 3, 1, snapshotEvery, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        SimNode late = cluster.nodes().stream()
                .filter(node -> node != cluster.leader(0).orElseThrow())
                .findFirst()
                .orElseThrow();
        late.kill();
        for (int i = 0; i < 10 * snapshotEvery; i++) {
            cluster.submit(0);
            cluster.world.runFor(SECOND / 50);
        }
        late.start();
        return late;
    }
}
