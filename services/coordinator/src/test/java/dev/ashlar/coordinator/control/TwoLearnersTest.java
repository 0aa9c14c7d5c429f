package dev.ashlar.coordinator.control;

import java.util.List;
import java.util.function.BooleanSupplier;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.common.cluster.ReplicaInfo;

import static org.assertj.core.api.Assertions.assertThat;

/** A seeded shard is copied to two learners at once, and neither holds up the other. In virtual time. */
class TwoLearnersTest {
    private static final int COPY_SECONDS = 40;

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void twoCopiesRunAtOnce(int replicas) {
        SimulatedCluster cluster = seeded(replicas);
        SimulatedShard shard = cluster.group(0);

        runUntil(cluster, COPY_SECONDS, () -> shard.members.size() == 3);

        assertThat(shard.members).extracting(ReplicaInfo::kind).containsExactly("voter", "learner", "learner");
        runUntil(cluster, 2 * COPY_SECONDS, () -> voters(shard).size() == 3);
        cluster.settle(600);
        cluster.checkConverged();
        assertThat(cluster.ended).doesNotContainKeys("add_replica undone", "remove_replica");
    }

    @ParameterizedTest(name = "{0} dies when the shard has {1} members")
    @CsvSource({"store-1, 2", "store-2, 2", "store-1, 3", "store-2, 3"})
    void aDeadStoreDoesNotDelayTheOtherLearner(String victim, int members) {
        SimulatedCluster cluster = seeded(3);
        SimulatedShard shard = cluster.group(0);
        runUntil(cluster, COPY_SECONDS, () -> shard.members.size() == members);

        cluster.store(victim).stop(0);

        runUntil(cluster, 2 * COPY_SECONDS, () -> voters(shard).size() == 2);
        cluster.heal();
        cluster.settle(600);
        cluster.checkConverged();
        assertThat(shard.ordersWithoutQuorum).isEmpty();
    }

    private static SimulatedCluster seeded(int replicas) {
        SimulatedCluster cluster = new SimulatedCluster(1, replicas, replicas);
        cluster.isSeeded = true;
        runUntil(cluster, 60, () -> cluster.group(0) != null);
        cluster.group(0).copyMsMin = COPY_SECONDS * 1_000L;
        return cluster;
    }

    private static List<ReplicaInfo> voters(SimulatedShard shard) {
        return SimulatedShard.voters(shard.members);
    }

    private static void runUntil(SimulatedCluster cluster, int secondsMax, BooleanSupplier condition) {
        for (int second = 0; !condition.getAsBoolean(); second++) {
            assertThat(second).withFailMessage(cluster::describe).isLessThan(secondsMax);
            cluster.run(1, false);
        }
    }
}
