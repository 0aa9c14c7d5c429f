package dev.ashlar.coordinator.control;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Repair makes progress while two voters of a shard have faults, in either order and up to seven seconds apart. */
@Tag("slow")
class TwoFaultsTest {
    private static final int SEEDS = 32;

    enum Fault {
        DAMAGED,
        DIVERGED,
        DEAD,
        LOST_DISK,
        DECOMMISSIONED
    }

    @ParameterizedTest(name = "{0} replicas on {1} stores: {2} and {3}")
    @CsvSource({
        "3, 4, DEAD,           DAMAGED",
        "3, 5, DEAD,           DAMAGED",
        "3, 3, LOST_DISK,      DAMAGED",
        "3, 4, LOST_DISK,      DAMAGED",
        "3, 3, DAMAGED,        DAMAGED",
        "3, 4, DAMAGED,        DAMAGED",
        "3, 4, DECOMMISSIONED, DAMAGED",
        "3, 5, DECOMMISSIONED, DEAD",
        "3, 4, DECOMMISSIONED, LOST_DISK",
        "5, 6, DEAD,           DAMAGED",
        "5, 6, DEAD,           LOST_DISK",
        "5, 7, DEAD,           DEAD",
        "5, 5, DAMAGED,        DAMAGED",
    })
    void allReplicasAreRestored(int replicas, int stores, Fault one, Fault other) {
        play(replicas, stores, one, other, cluster -> {
            cluster.run(150, false);

            assertThat(cluster.group(0).intactVoters()).hasSize(replicas);
            cluster.settle(600);
            cluster.checkConverged();
        });
    }

    /** A witness stores only a limited amount of entries. */
    @Test
    void aWitnessIsRelievedWithoutWaitingForTheSilentStore() {
        play(3, 4, Fault.DEAD, Fault.DAMAGED, cluster -> {
            cluster.run((int) (SimulatedCluster.REPAIR_AFTER_MS / 1_000), false);

            assertThat(cluster.group(0).intactVoters()).hasSizeGreaterThan(1);
        });
    }

    @Test
    void twoWitnessesAreRemovedAfterTheLearnerIsAddedAndBeforeALongCopyEnds() {
        for (int seed = 0; seed < SEEDS; seed++) {
            SimulatedCluster cluster = withFaults(seed, 3, 4, Fault.DAMAGED, 0, Fault.DAMAGED);
            SimulatedShard shard = cluster.group(0);
            shard.copyMsMin = 120_000;

            for (int second = 0; second < 60; second++) {
                cluster.run(1, false);
                int voters = SimulatedShard.voters(shard.members).size();
                assertThat(voters == 3 || shard.members.size() > voters)
                        .as("seed %d: %s", seed, shard.members)
                        .isTrue();
            }

            assertThat(SimulatedShard.voters(shard.members)).as("seed %d", seed).hasSize(1);
            cluster.run(300, false);
            assertThat(shard.intactVoters()).as("seed %d", seed).hasSize(3);
        }
    }

    @Test
    void aWitnessStaysUntilAStoreIsAdded() {
        for (int seed = 0; seed < SEEDS; seed++) {
            SimulatedCluster cluster = withFaults(seed, 3, 3, Fault.DEAD, seed % 8, Fault.DAMAGED);
            cluster.run(60, false);
            assertThat(cluster.group(0).ordersWithoutQuorum).as("seed %d", seed).isEmpty();

            cluster.addStore();
            cluster.run(80, false);

            assertThat(cluster.group(0).intactVoters()).as("seed %d", seed).hasSize(3);
        }
    }

    private static void play(int replicas, int stores, Fault one, Fault other, Consumer<SimulatedCluster> then) {
        for (int seed = 0; seed < SEEDS; seed++) {
            // Without a spare store, a damaged voter is removed within seconds. Its shard then survives no further
            // loss.
            SimulatedCluster cluster = seed < SEEDS / 2 || stores == replicas
                    ? withFaults(seed, replicas, stores, one, seed % 8, other)
                    : withFaults(seed, replicas, stores, other, seed % 8, one);
            try {
                then.accept(cluster);
                assertThat(cluster.group(0).ordersWithoutQuorum).isEmpty();
            } catch (AssertionError failed) {
                throw new AssertionError("seed " + seed + ": " + failed + "\n" + cluster.describe(), failed);
            }
        }
    }

    private static SimulatedCluster withFaults(
            int seed, int replicas, int stores, Fault first, int gapSeconds, Fault second) {
        SimulatedCluster cluster = new SimulatedCluster(seed, replicas, stores);
        cluster.run(60, false);
        List<SimulatedStore> voters = new ArrayList<>(cluster.group(0).intactVoters());
        Collections.shuffle(voters, new Random(seed));
        inject(cluster, voters.get(0), first);
        cluster.run(gapSeconds, false);
        inject(cluster, voters.get(1), second);
        return cluster;
    }

    private static void inject(SimulatedCluster cluster, SimulatedStore store, Fault fault) {
        switch (fault) {
            case DAMAGED -> store.copies.get(0).damaged = true;
            case DIVERGED -> store.copies.get(0).diverged = true;
            case DEAD -> cluster.loseForGood(store);
            case LOST_DISK -> cluster.loseDisk(store);
            case DECOMMISSIONED -> cluster.decommission(store);
        }
    }
}
