package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A leader starts a read-index query and is paused before it reads the responses. Another replica becomes leader
 * meanwhile. The responses are valid for reads that waited when the query started, and for no later ones (S2).
 */
class ReadAfterReadIndexQueryTest extends SimClusterTest {
    @Test
    void responsesDoNotConfirmLaterReads() {
        for (int seed = 0; seed < 20; seed++) {
            assertThat(toldAfterAPause(seed)).as("seed %d", seed).hasSize(2).doesNotContain("ready without the write");
            stop();
        }
    }

    private List<String> toldAfterAPause(int seed) {
        cluster = new SimCluster(seed, 3, 1, 1_000, directory.resolve("seed-" + seed));
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        SimNode old = cluster.leader(0).orElseThrow();
        List<String> told = new ArrayList<>();
        old.barrier(0, () -> told.add("ready"), failure -> told.add("failed"));
        cluster.world.runFor(1);
        old.pause();
        cluster.world.runFor(4 * SECOND);
        cluster.submit(0);
        cluster.world.runFor(SECOND);
        assertThat(cluster.acknowledgedCount()).isEqualTo(1);
        old.barrier(
                0,
                () -> told.add(old.state(0).applied().isEmpty() ? "ready without the write" : "ready"),
                failure -> told.add("failed"));
        old.resume();
        cluster.world.runFor(4 * SECOND);
        cluster.checkConverged();
        return told;
    }
}
