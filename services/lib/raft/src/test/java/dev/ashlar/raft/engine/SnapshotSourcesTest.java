package dev.ashlar.raft.engine;

import java.util.Set;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class SnapshotSourcesTest extends SimScenarioTest {
    /** Regression: C fetched A's outdated state for ever, and kept A as its leader, although B and C were a majority. */
    @Test
    void anotherVoterSendsTheSnapshotThatTheLeaderCannotApply() {
        cluster = new SimCluster(7, 3, 1, 16, directory);
        begin();
        c.kill();
        while (a.replica(0).raft().commitIndex() < 47) {
            cluster.submit(0);
            cluster.world.runFor(SECOND / 5);
        }
        cluster.heavyEvery = 1;
        a.applyThread().hangs(true);
        cluster.submit(0);
        cluster.world.runFor(SECOND);
        assertThat(a.state(0).appliedIndex())
                .as("setup")
                .isLessThan(a.replica(0).raft().log().snapshotIndex());

        c.start();
        cluster.world.runFor(SECOND);
        cluster.world.isolate(a.id, Set.of(b.id));

        assertWrites(30);
    }
}
