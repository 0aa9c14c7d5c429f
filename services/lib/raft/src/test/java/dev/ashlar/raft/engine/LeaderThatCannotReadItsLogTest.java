package dev.ashlar.raft.engine;

import java.io.IOException;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A follower needs entries that its leader only has in its log, where they are damaged. The leader reports the damage
 * and transfers its leadership, and the follower gets the entries from the new leader.
 */
class LeaderThatCannotReadItsLogTest extends SimClusterTest {
    private static final int ENTRIES = 40;

    @Test
    void reportsTheDamageAndHandsOver() throws IOException {
        cluster = new SimCluster(41, 3, 1, 10_000, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        // Nodes with even numbers keep no payloads in memory.
        SimNode leader = cluster.nodes().get(0);
        SimNode late = cluster.nodes().get(2);
        SimNode former = cluster.leader(0).orElseThrow();
        if (former != leader) {
            former.transfer(0, cluster.member(leader.id));
            cluster.world.runFor(2 * SECOND);
        }
        assertThat(cluster.leader(0)).contains(leader);
        late.kill();
        commit();
        leader.spoilLog();
        late.start();
        cluster.world.runFor(3 * SECOND);
        commit();
        assertThat(leader.group(0).logDamage()).contains("from the log");
        assertThat(leader.group(0).fault()).isEmpty();
        SimNode whole = cluster.nodes().get(1);
        assertThat(cluster.leader(0)).contains(whole);
        commit();
        assertThat(whole.group(0).logDamage()).isEmpty();
        for (SimNode node : cluster.nodes()) {
            assertThat(node.state(0).applied())
                    .hasSizeGreaterThanOrEqualTo(3 * ENTRIES)
                    .isEqualTo(whole.state(0).applied());
        }
    }

    private void commit() {
        int before = cluster.acknowledgedCount();
        for (int i = 0; i < ENTRIES; i++) {
            cluster.submit(0);
            cluster.world.runFor(SECOND / 50);
        }
        cluster.world.runFor(SECOND);
        assertThat(cluster.acknowledgedCount() - before).isEqualTo(ENTRIES);
    }
}
