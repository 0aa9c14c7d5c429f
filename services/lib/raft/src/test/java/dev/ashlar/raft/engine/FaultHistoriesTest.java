package dev.ashlar.raft.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Seeded histories of kills, pauses, partitions and leadership transfers, in virtual time. After each disturbance that
 * leaves a majority, every group must have a leader that commits within three seconds. In every fourth history one node
 * has a long lease. In two of three, some or all entries are heavy.
 * Odd seeds have the log reserve. The message of a failure contains the seed.
 */
@Tag("slow")
class FaultHistoriesTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int SEEDS = Integer.getInteger("engine.sim.seeds", 40);

    private static final Consumer<SimCluster> NOTHING = cluster -> {};

    @TempDir(factory = SimDisks.class)
    private Path directory;

    @Test
    void threeNodesSurviveKillsPausesAndPartitions() {
        SimSeries.play(1, SEEDS, directory, (seed, place) -> history(place, seed, 3, 4, NOTHING));
    }

    @Test
    void fiveNodesSurviveKillsPausesAndPartitions() {
        SimSeries.play(1_001, SEEDS / 4, directory, (seed, place) -> history(place, seed, 5, 2, NOTHING));
    }

    @Test
    void manyGroupsGetLeadersAgainAfterRepeatedKills() {
        SimSeries.play(2_001, SEEDS / 4, directory, (seed, place) -> history(place, seed, 3, 24, NOTHING));
    }

    /** Negative control: the disk reports writes as durable before they are. The checks must detect the loss. */
    @Test
    void aLyingDiskIsCaught() {
        assertCaught(3_000, cluster -> cluster.lyingDisk = true);
    }

    /** Negative control: a follower answers a read by a question that it had sent before the read began. */
    @Test
    void aReadThatJoinsASentQuestionIsCaught() {
        assertCaught(4_000, cluster -> cluster.readsJoinSentQuestions = true);
    }

    /** Negative control: the leader serves a read while a follower already shows an entry that the leader does not. */
    @Test
    void aReadThatDoesNotWaitForTheApplyThreadIsCaught() {
        assertCaught(5_000, cluster -> cluster.barriersDoNotWait = true).hasMessageContaining("a read of group");
    }

    @Test
    void aReadThatWaitsForAnotherScopeIsCaught() {
        assertCaught(6_000, cluster -> cluster.barriersWaitForAnotherScope = true)
                .hasMessageContaining("a read of group");
    }

    private AbstractThrowableAssert<?, ?> assertCaught(long firstSeed, Consumer<SimCluster> plant) {
        return assertThatThrownBy(() -> {
                    for (long seed = 1; seed <= 60; seed++) {
                        history(directory, firstSeed + seed, 3, 2, plant);
                    }
                })
                .isInstanceOf(AssertionError.class);
    }

    private static void history(Path directory, long seed, int nodes, int groups, Consumer<SimCluster> plant)
            throws IOException {
        Path place = Files.createDirectory(directory.resolve("seed-" + seed));
        SimCluster cluster = new SimCluster(seed, nodes, groups, 16, place);
        cluster.heavyEvery = SimApplyThread.heavyEvery(seed);
        cluster.reserve = seed % 2 == 1 ? LogReserve.ON : LogReserve.OFF;
        plant.accept(cluster);
        if (seed % 4 == 0) {
            cluster.nodes().getFirst().fastFailover = false;
        }
        try {
            cluster.startAll();
            SimClients clients = SimClients.start(cluster);
            cluster.world.runFor(4 * SECOND);
            for (int round = 0; round < 8; round++) {
                disturb(cluster);
            }
            SimFaults.mend(cluster);
            clients.stop();
            cluster.world.runFor(15 * SECOND);
            cluster.checkConverged();
            assertThat(cluster.acknowledgedCount()).as("acknowledged commands").isGreaterThan(100);
            assertThat(cluster.followerReads())
                    .as("reads that followers answered")
                    .isGreaterThan(100);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        } finally {
            cluster.nodes().forEach(SimNode::kill);
        }
    }

    /**
     * Causes one fault, waits for the recovery, checks that every group has a leader and commits, then repairs the
     * fault.
     */
    private static void disturb(SimCluster cluster) {
        SimWorld world = cluster.world;
        if (world.random.nextInt(3) == 0) {
            // The fault may strike at any step of the transfer: the target may have responded, and die before it is
            // told to start the election.
            SimFaults.transferSomewhere(cluster);
            world.runFor(world.random.nextLong(12_000_000));
        }
        SimFaults.Kind kind = SimFaults.strike(cluster);
        if (world.random.nextBoolean()) {
            SimFaults.transferSomewhere(cluster);
        }
        world.runFor(SECOND / 2 + world.random.nextLong(SECOND / 2));
        world.runFor(2 * SECOND);
        if (kind.leavesAMajorityAlone()) {
            expectProgress(cluster);
        }
        SimFaults.mend(cluster);
        world.runFor(world.random.nextLong(3 * SECOND));
    }

    /** Checks that every group commits within three seconds of the fault, because a majority is available. */
    private static void expectProgress(SimCluster cluster) {
        List<Integer> before = cluster.acknowledgedPerGroup();
        cluster.world.runFor(SECOND);
        cluster.checkProgress(before);
    }
}
