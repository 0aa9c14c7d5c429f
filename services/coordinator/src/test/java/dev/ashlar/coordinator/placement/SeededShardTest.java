package dev.ashlar.coordinator.placement;

import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.coordinator.HeartbeatRequests;
import dev.ashlar.coordinator.membership.Observations;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardChange;
import dev.ashlar.coordinator.state.StoreRecord;

import static dev.ashlar.coordinator.Fixtures.NOW;
import static dev.ashlar.coordinator.Fixtures.after;
import static dev.ashlar.coordinator.Fixtures.beat;
import static dev.ashlar.coordinator.Fixtures.id;
import static dev.ashlar.coordinator.Fixtures.placed;
import static dev.ashlar.coordinator.Fixtures.withStores;
import static org.assertj.core.api.Assertions.assertThat;

/** A seeded shard gets its replicas on stores that have only just started. */
class SeededShardTest {
    private static final ClusterState SEEDED = placed(withStores(1, 3, "a", "b", "c"), "a");

    @Test
    void aLearnerIsAddedAndPromotedAtOnce() {
        ClusterState adding = after(SEEDED, repairs(SEEDED, true).getFirst());
        ReplicaRecord learner = adding.shards().get(0).learners().getFirst();

        assertThat(learner.store()).isEqualTo(id("b"));
        assertThat(facts(adding, true).isCaughtUp(learner)).isTrue();
        assertThat(facts(adding, false).isCaughtUp(learner)).isFalse();
    }

    @Test
    void aHigherReplicationFactorWaitsForSteadyStores() {
        ClusterState raised = placed(withStores(1, 1, "a", "b", "c"), "a").withReplicationFactor(3);

        assertThat(repairs(raised, false)).isEmpty();
    }

    @Test
    void aShardThatHasLostAReplicaWaitsForSteadyStores() {
        ClusterState state = after(SEEDED, repairs(SEEDED, true).getFirst());
        ShardChange change = state.changeOf(0).orElseThrow();
        state = after(
                state,
                new ClusterCommand.EndChange(change.id(), false, "b is silent", 1),
                new ClusterCommand.ConfirmMembers(
                        0, 9, List.of(SEEDED.shards().get(0).voters().getFirst().info()), 1));

        assertThat(state.shards().get(0).learners()).isEmpty();
        assertThat(repairs(state, true)).isEmpty();
    }

    private static List<ClusterCommand> repairs(ClusterState state, boolean hasSeed) {
        return Repair.decide(state, afterFirstHeartbeats(state, hasSeed), NOW, NOW, 1);
    }

    private static ShardFacts facts(ClusterState state, boolean hasSeed) {
        return new ShardFacts(state, state.shards().get(0), afterFirstHeartbeats(state, hasSeed), NOW);
    }

    private static Observed afterFirstHeartbeats(ClusterState state, boolean hasSeed) {
        Observations observations = new Observations(NOW);
        for (StoreRecord store : state.presentStores()) {
            HeartbeatRequest beat = beat(state, store.id(), "a");
            boolean isSeeded = hasSeed && store.id().equals(id("a"));
            observations.onHeartbeat(state, store.id(), isSeeded ? HeartbeatRequests.withSeed(beat) : beat, NOW);
        }
        observations.refresh(state, NOW);
        return observations.snapshot();
    }
}
