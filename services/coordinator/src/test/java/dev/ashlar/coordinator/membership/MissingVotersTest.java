package dev.ashlar.coordinator.membership;

import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.common.cluster.Order;
import dev.ashlar.common.cluster.ReplicaCheck;
import dev.ashlar.common.cluster.ReplicaInfo;
import dev.ashlar.coordinator.Fixtures;
import dev.ashlar.coordinator.HeartbeatRequests;
import dev.ashlar.coordinator.placement.Repair;
import dev.ashlar.coordinator.placement.StoreOrders;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.ReplicaRecord;

import static dev.ashlar.coordinator.Fixtures.after;
import static dev.ashlar.coordinator.Fixtures.beat;
import static dev.ashlar.coordinator.Fixtures.id;
import static dev.ashlar.coordinator.Fixtures.placed;
import static dev.ashlar.coordinator.Fixtures.register;
import static dev.ashlar.coordinator.Fixtures.withStores;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;

/** A running store lacks one of its replicas. */
class MissingVotersTest {
    private static final long REPAIR_AFTER_MS = 600_000;

    @ParameterizedTest(name = "b {0} for {1} s: {2}")
    @CsvSource({
        "reports its replica,         900, ''",
        "lacks its replica,           299, ''",
        "lacks its replica,           300, remove_replica 2",
        "lacks it and its disk is full, 900, ''",
        "lacks it and starts again,   300, ''", // half way: the new process gets the whole time
        "lacks it and falls silent,   300, ''", // other rules handle a silent store
    })
    void missingVoterOfRunningStoreIsReplaced(String what, long seconds, String expected) {
        ClusterState state = placed(withStores(1, 3, "a", "b", "c"), "a b c");
        Observations observations = new Observations(0);
        long end = seconds * 1_000;
        for (long at = 0; at <= end; at += 1_000) {
            if (what.contains("starts again") && at == end / 2 / 1_000 * 1_000) {
                state = after(state, register(id("b"), ""));
            }
            observations.onHeartbeat(state, id("a"), beat(state, id("a"), "a"), at);
            observations.onHeartbeat(state, id("c"), beat(state, id("c"), "a"), at);
            if (!what.contains("silent") || at < end - 5_000) {
                List<String> alarms = what.contains("full") ? List.of("disk_full") : List.of();
                HeartbeatRequest whole = beat(state, id("b"), "a");
                observations.onHeartbeat(state, id("b"), what.startsWith("lacks") ? without(whole, alarms) : whole, at);
            }
        }
        observations.refresh(state, end);

        List<String> started = Repair.decide(state, observations.snapshot(), REPAIR_AFTER_MS, end, 1).stream()
                .map(ClusterCommand.StartChange.class::cast)
                .map(change -> change.kind() + " " + change.removes())
                .toList();

        assertThat(String.join("", started)).isEqualTo(expected);
    }

    /**
     * Such a replica is left by a crash between its removal from the log and that of its files, or could not be opened.
     */
    @Test
    void removedReplicaIsDestroyedEvenIfItDoesNotRun() {
        ClusterState state = placed(withStores(1, 3, "a", "b", "c"), "a b c");
        List<ReplicaInfo> rest = state.shards().get(0).replicas().stream()
                .filter(replica -> replica.replica() != 3)
                .map(ReplicaRecord::info)
                .toList();
        ClusterState removed = after(state, new ClusterCommand.ConfirmMembers(0, 9, rest, 5));

        assertThat(ordersFor(state)).as("a member that does not run").isEmpty();
        assertThat(ordersFor(removed))
                .extracting(Order::type, order -> order.target().replica())
                .containsExactly(tuple("destroy_replica", 3L));
    }

    private static List<Order> ordersFor(ClusterState state) {
        HeartbeatRequest beat = Fixtures.beat(state, id("c"));
        Observations observations = new Observations(0);
        observations.onHeartbeat(
                state,
                id("c"),
                new HeartbeatRequest(
                        beat.name(),
                        beat.diskId(),
                        beat.incarnation(),
                        beat.state(),
                        List.of(),
                        List.of(),
                        List.of(),
                        0,
                        0,
                        "ready",
                        List.of(),
                        // Replica 9 was never assigned: a map that is older than the disk does not know it.
                        List.of(new ReplicaCheck(0, 3, 0, 0, "", ""), new ReplicaCheck(0, 9, 0, 0, "", "")),
                        0,
                        0,
                        null,
                        0,
                        null,
                        null,
                        List.of(),
                        "",
                        ""),
                1_000);
        return StoreOrders.ordersFor(id("c"), state, observations.snapshot(), 1_000);
    }

    private static HeartbeatRequest without(HeartbeatRequest beat, List<String> alarms) {
        return HeartbeatRequests.plain(
                beat.name(), beat.diskId(), beat.incarnation(), beat.state(), List.of(), List.of(), alarms, 0, 0);
    }
}
