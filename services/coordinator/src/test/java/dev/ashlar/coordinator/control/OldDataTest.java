package dev.ashlar.coordinator.control;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.cluster.ReplicaReport;
import dev.ashlar.common.cluster.ShardFormat;
import dev.ashlar.coordinator.Fixtures;
import dev.ashlar.coordinator.HeartbeatRequests;
import dev.ashlar.coordinator.membership.Observations;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.StoreRecord;

import static dev.ashlar.coordinator.Fixtures.NOW;
import static dev.ashlar.coordinator.Fixtures.after;
import static dev.ashlar.coordinator.Fixtures.id;
import static org.assertj.core.api.Assertions.assertThat;

class OldDataTest {
    private static final ShardFormat CHECKED = new ShardFormat(3, "");

    private final ClusterState old = Fixtures.placed(Fixtures.withStores(1, 3, "a", "b", "c"), "a b c");
    private final ClusterState upgraded = after(old, upgrade("a"), upgrade("b"), upgrade("c"));

    /** What the replica of each running store reports. The store {@code a} leads. */
    private final Map<String, ShardFormat> reports = new HashMap<>(Map.of("a", CHECKED, "b", CHECKED, "c", CHECKED));

    @Test
    void theClusterIsFinalizedOnceEveryReplicaHasCheckedItsSpace() {
        assertThat(decide(upgraded).isFinalizeDue()).isTrue();

        reports.put("b", ShardFormat.UNKNOWN);

        assertWaits(decide(upgraded), "have not opened all their replicas yet: b.");
    }

    @Test
    void aStoreOfAnOlderVersionKeepsTheWayBackOpen() {
        assertWaits(decide(after(old, upgrade("a"), upgrade("b"))), "run an older version: c. Start them");
    }

    /** Its last report may have named a lack of space, which is why an operator has stopped it. */
    @Test
    void anUpgradedStoreThatIsDownIsAwaited() {
        reports.remove("c");

        assertWaits(decide(upgraded), "stores are down or run an older version: c. Start them");
    }

    @Test
    void everyCoordinatorMustReadTheFormat() {
        assertWaits(decide(upgraded, "coordinator-2"), "coordinators are down or run an older version: coordinator-2.");
    }

    @Test
    void aFollowerWithoutSpaceIsNamed() {
        reports.put("c", new ShardFormat(3, "waits: it needs " + ShardFormat.SPACE));

        assertWaits(decide(upgraded), "these stores have less: c. Grow their volumes");
    }

    @Test
    void aFinalizedClusterShowsTheProgressOfItsLeaderUntilTheEnd() {
        ClusterState finalized = after(upgraded, new ClusterCommand.Finalize(4, 9));
        reports.put("a", new ShardFormat(3, "5 of 9 keys moved"));

        assertThat(decide(finalized).isFinalizeDue()).isFalse();
        assertThat(decide(finalized).problem()).contains(ClusterView.MIGRATING + "shard 0: 5 of 9 keys moved");

        reports.put("a", new ShardFormat(4, ""));

        assertThat(decide(finalized).problem()).isEmpty();
    }

    private static void assertWaits(OldData data, String why) {
        assertThat(data.isFinalizeDue()).isFalse();
        assertThat(data.problem().orElseThrow())
                .startsWith(ClusterView.MIGRATING)
                .contains(why);
    }

    private OldData decide(ClusterState state, String... olderCoordinators) {
        Observations observations = new Observations(0);
        for (StoreRecord store : state.presentStores()) {
            String name = store.id().name();
            if (reports.containsKey(name)) {
                ReplicaReport plain =
                        Fixtures.beat(state, store.id(), "a").replicas().getFirst();
                ReplicaReport report = new ReplicaReport(
                        0,
                        plain.replica(),
                        plain.role(),
                        5,
                        plain.leaderReplica(),
                        9,
                        9,
                        0,
                        9,
                        plain.membersIndex(),
                        plain.members(),
                        reports.get(name),
                        List.of());
                observations.onHeartbeat(
                        state,
                        store.id(),
                        HeartbeatRequests.plain(
                                name,
                                store.id().diskId(),
                                store.incarnation(),
                                "up",
                                List.of(report),
                                List.of(),
                                List.of(),
                                0,
                                0),
                        NOW);
            }
        }
        observations.refresh(state, NOW);
        return new OldData(state, observations.snapshot(), List.of(olderCoordinators), NOW);
    }

    private static ClusterCommand upgrade(String name) {
        return new ClusterCommand.RegisterStore(id(name), "", name + ":8080", name + ":8090", "0.8.0", 4, 9);
    }
}
