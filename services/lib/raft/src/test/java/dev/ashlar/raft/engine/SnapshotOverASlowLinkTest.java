package dev.ashlar.raft.engine;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Regression: with round trips above two heartbeat periods, the leader only repeated its offer of a snapshot. */
class SnapshotOverASlowLinkTest extends SimScenarioTest {
    @ParameterizedTest
    @ValueSource(longs = {300, 700, 3_000})
    void aFollowerWithLateResponsesCatchesUp(long delayMs) {
        cluster = new SimCluster(7, 3, 1, 16, directory);
        begin();
        b.kill();
        assertWrites(3);
        cluster.world.rule(b.id, a.id, new SimWorld.Rule(0, delayMs * 1_000_000, false));
        int before = cluster.world.delivered(a.id, b.id);

        b.start();
        cluster.world.runFor(20 * SECOND);

        cluster.checkConverged();
        assertThat(cluster.world.delivered(a.id, b.id) - before).isLessThan(200);
    }
}
