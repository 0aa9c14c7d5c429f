package dev.ashlar.raft.engine;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** An election needs the candidate's sync and then a voter's, which together may take many election timeouts. */
@Tag("seeded")
class ElectionsOnSlowDisksTest {
    private static final long MS = 1_000_000;
    private static final int SEEDS = Integer.getInteger("engine.sim.seeds", 10);

    /** An election and a write take about five syncs. This allows for a split vote. */
    private static final int SYNCS_MAX = 15;

    @TempDir(factory = SimDisks.class)
    private Path directory;

    /** @param syncsMs duration of a sync on the leader, and on each follower */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "700 700 700",
                "2000 2000 2000",
                "4000 4000 4000",
                "0 0 4000",
                "0 2000 4000",
                "2000 2000 2000 2000 2000"
            })
    void writesResumeAfterTheLeaderEnds(String syncsMs) {
        List<Long> syncsNanos =
                Stream.of(syncsMs.split(" ")).map(ms -> Long.parseLong(ms) * MS).toList();

        SimSeries.play(1, SEEDS, directory, (seed, place) -> {
            SimCluster cluster = new SimCluster(seed, syncsNanos.size(), 1, 1_000, place);
            try {
                endLeader(cluster, syncsNanos, seed % 2 == 0);
            } finally {
                cluster.nodes().forEach(SimNode::kill);
            }
        });
    }

    private static void endLeader(SimCluster cluster, List<Long> syncsNanos, boolean returns) {
        cluster.probesDisks = true;
        cluster.startAll();
        writeFor(cluster, 5_000 * MS);
        SimNode leader = cluster.leader(0).orElseThrow();
        List<SimNode> nodes = Stream.concat(Stream.of(leader), cluster.nodes().stream())
                .distinct()
                .toList();
        for (int i = 0; i < nodes.size(); i++) {
            nodes.get(i).syncDelayNanos = syncsNanos.get(i);
        }
        writeFor(cluster, 5_000 * MS + cluster.world.random.nextLong(5_000 * MS));

        leader.crash();
        if (returns) {
            cluster.world.at(cluster.world.random.nextLong(5_000 * MS), leader::start);
        }

        long submitted = cluster.submittedCount();
        long deadline = cluster.world.now() + SYNCS_MAX * syncsNanos.getLast();
        while (!cluster.hasAcknowledgedAfter(0, submitted)) {
            assertThat(cluster.world.now())
                    .as(() -> "no write:" + cluster.describe(0))
                    .isLessThan(deadline);
            writeFor(cluster, 100 * MS);
        }
    }

    private static void writeFor(SimCluster cluster, long nanos) {
        for (long end = cluster.world.now() + nanos; cluster.world.now() < end; ) {
            cluster.submit(0);
            cluster.world.runFor(100 * MS);
        }
    }
}
