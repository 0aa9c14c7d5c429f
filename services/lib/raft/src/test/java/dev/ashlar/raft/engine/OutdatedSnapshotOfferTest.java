package dev.ashlar.raft.engine;

import java.util.Set;

import org.junit.jupiter.api.Test;

/** A follower responds to the offer of a snapshot that it does not need. */
class OutdatedSnapshotOfferTest extends SimScenarioTest {
    /** B's responses are lost for a while. A read then moves its commit index beyond A's snapshot. */
    @Test
    void aFollowerThatHasCommittedMoreThanTheOfferedSnapshotCatchesUp() {
        cluster = new SimCluster(7, 3, 1, 16, directory);
        begin();
        cluster.world.isolate(b.id, Set.of(a.id));
        while (a.group(0).node().state().commitIndex() < 15) {
            cluster.submit(0);
            cluster.world.runFor(SECOND / 5);
        }
        c.pause();
        for (int i = 0; i < 2; i++) {
            cluster.submit(0);
            cluster.world.runFor(SECOND / 10);
        }
        cluster.world.heal();
        until(() -> b.group(0).node().state().log().lastLogOrSnapshotIndex() == 17);
        cluster.world.rule(b.id, a.id, SimWorld.Rule.CUT);
        c.resume();
        cluster.world.runFor(SECOND / 5);
        cluster.world.heal();
        cluster.read(0, b);
        cluster.world.runFor(SECOND);
        cluster.submit(0);
        cluster.world.runFor(60 * SECOND);
        cluster.checkConverged();
    }
}
