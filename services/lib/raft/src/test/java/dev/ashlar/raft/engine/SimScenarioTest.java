package dev.ashlar.raft.engine;

import java.util.List;
import java.util.function.BooleanSupplier;

import static org.assertj.core.api.Assertions.assertThat;

/** Base class of scripted scenarios in one group, whose first leader is A, with the followers B and C. */
abstract class SimScenarioTest extends SimClusterTest {
    SimNode a;
    SimNode b;
    SimNode c;

    void start(int voters) {
        cluster = new SimCluster(7, voters, 1, 1_000, directory);
        begin();
    }

    void begin() {
        cluster.clockDrift = 0;
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        a = cluster.leader(0).orElseThrow();
        List<SimNode> others =
                cluster.nodes().stream().filter(node -> node != a).toList();
        b = others.get(0);
        c = others.get(1);
    }

    static int term(SimNode node) {
        return node.group(0).status().term();
    }

    void until(BooleanSupplier condition) {
        for (int step = 0; step < 2_000_000 && !condition.getAsBoolean(); step++) {
            cluster.world.runFor(10_000);
        }
        assertThat(condition.getAsBoolean()).as("setup").isTrue();
    }

    void assertWrites(int seconds) {
        List<Integer> before = cluster.acknowledgedPerGroup();
        for (int i = 0; i < 20 * seconds; i++) {
            cluster.submit(0);
            cluster.world.runFor(SECOND / 20);
        }
        cluster.checkProgress(before);
    }
}
