package dev.ashlar.coordinator.stop;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import dev.ashlar.common.Limits;
import dev.ashlar.coordinator.membership.Timing;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Presence;

import static dev.ashlar.coordinator.Fixtures.NOW;
import static dev.ashlar.coordinator.Fixtures.id;
import static dev.ashlar.coordinator.Fixtures.placed;
import static dev.ashlar.coordinator.Fixtures.register;
import static dev.ashlar.coordinator.Fixtures.withStores;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/** Conditions under which store-0 to store-3 may stop; each votes in at least two of three shards. */
class StoreStopTest {
    private static final String NOTHING = "";

    private static Scene sound() {
        return new Scene(placed(
                withStores(3, 3, "store-0", "store-1", "store-2", "store-3"),
                "store-0 store-1 store-2",
                "store-1 store-2 store-3",
                "store-2 store-3 store-0"));
    }

    static Stream<Arguments> stores() {
        return Stream.of(
                row("all is well", "store-0", NOTHING, scene -> {}),
                row("another store is down", "store-0", "shard 0: store-1 is down", down("store-1")),
                row(
                        "two are down, and no shard has a majority",
                        "store-2",
                        NOTHING,
                        down("store-1", "store-3", "store-0")),
                row(
                        "silent, but not long enough to be called down",
                        "store-0",
                        "shard 0: store-1 is down",
                        scene -> scene.silentSinceMs.put("store-1", NOW - Timing.FRESH_MS - 1_000)),
                row("a disk is lost", "store-0", "shard 0: store-1 lost its disk 0000000000000001", lost("store-1")),
                row(
                        "another one is back, and not ready",
                        "store-0",
                        "shard 0: store-1 is starting",
                        scene -> scene.readiness.put("store-1", "starting")),
                row("a shard on it has no leader", "store-0", "shard 0: no leader", scene -> {
                    scene.leaderless.add(0);
                    scene.leadingSinceMs = NOW - StoreStop.GONE_MS + 1;
                }),
                row("a shard on it has had no leader for long", "store-0", NOTHING, scene -> {
                    scene.leaderless.add(0);
                    scene.leadingSinceMs = NOW - StoreStop.GONE_MS;
                }),
                row("a shard elsewhere has no leader", "store-0", NOTHING, scene -> scene.leaderless.add(1)),
                row(
                        "a replica does not run",
                        "store-0",
                        "shard 2: the replica on store-3 does not run",
                        scene -> scene.notRunning.add("store-3")),
                row(
                        "a replica lags at the limit",
                        "store-0",
                        NOTHING,
                        scene -> scene.lagEntries.put("store-3", Limits.GATE_LAG_ENTRIES_MAX)),
                row(
                        "a replica lags beyond it",
                        "store-0",
                        "shard 2: the replica on store-3 is 5001 entries behind",
                        scene -> scene.lagEntries.put("store-3", Limits.GATE_LAG_ENTRIES_MAX + 1)),
                row(
                        "its own replica lags",
                        "store-3",
                        NOTHING,
                        scene -> scene.lagEntries.put("store-3", Limits.GATE_LAG_ENTRIES_MAX + 1)),
                row(
                        "another one says that it stops",
                        "store-0",
                        "shard 0: store-1 is stopping",
                        scene -> scene.word.put("store-1", "draining")),
                row(
                        "a new leader of the coordinators",
                        "store-0",
                        "the leading coordinator was elected 3 s ago",
                        scene -> scene.leadingSinceMs = NOW - 3_000));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("stores")
    void storeStopsWhenShardsKeepTheirMajority(String what, String name, String reason, Consumer<Scene> trouble) {
        Scene scene = sound();
        trouble.accept(scene);
        List<String> gate = scene.gate(name);
        List<String> reasons = scene.stop(name);
        assertThat(gate).as("the gate is at least as strict").containsAll(reasons);
        if (reason.isEmpty()) {
            assertThat(reasons).isEmpty();
        } else {
            assertThat(reasons).anyMatch(line -> line.contains(reason));
        }
    }

    /** This happens when all pods of a set are deleted at once, or when an update restarts all unavailable pods. */
    @Test
    void storesStopOneAfterTheOther() {
        Scene scene = new Scene(placed(withStores(1, 3, "store-0", "store-1", "store-2"), "store-0 store-1 store-2"));
        assertThat(scene.stop("store-2")).isEmpty();
        assertThat(scene.stop("store-2"))
                .as("asked again, since the answer was lost")
                .isEmpty();
        assertThat(scene.stop("store-1")).containsExactly("shard 0: store-2 is stopping");
        assertThat(scene.stop("store-0")).containsExactly("shard 0: store-2 is stopping");
        assertThat(scene.stops.waitingStores(NOW)).containsOnlyKeys(id("store-0"), id("store-1"));
        scene.apply(register(id("store-2"), ""));
        assertThat(scene.stop("store-1")).as("the other one is back").isEmpty();
        assertThat(scene.stop("store-0")).containsExactly("shard 0: store-1 is stopping");
    }

    @Test
    void storesWithoutCommonShardStopTogether() {
        Scene scene = new Scene(placed(
                withStores(2, 3, "store-0", "store-1", "store-2", "store-3", "store-4", "store-5"),
                "store-0 store-1 store-2",
                "store-3 store-4 store-5"));
        assertThat(scene.stop("store-0")).isEmpty();
        assertThat(scene.stop("store-3")).isEmpty();
        assertThat(scene.stop("store-4")).containsExactly("shard 1: store-3 is stopping");
    }

    @Test
    void onlyOneStoreOfAShardStopsAtATime() {
        Scene scene = new Scene(placed(
                withStores(1, 5, "store-0", "store-1", "store-2", "store-3", "store-4"),
                "store-0 store-1 store-2 store-3 store-4"));
        assertThat(scene.stop("store-0")).isEmpty();
        assertThat(scene.stop("store-1")).containsExactly("shard 0: store-0 is stopping");
        Scene oneDown = new Scene(scene.state);
        down("store-0").accept(oneDown);
        assertThat(oneDown.stop("store-1")).as("three are left").isEmpty();
        down("store-0").accept(scene);
        assertThat(scene.stop("store-1"))
                .as("store-0 stopped and does not come back")
                .isEmpty();
    }

    @Test
    void shardWithOneOrTwoVotersDoesNotDelayStop() {
        Scene two = new Scene(placed(withStores(1, 2, "store-0", "store-1"), "store-0 store-1"));
        assertThat(two.stop("store-1")).isEmpty();
        assertThat(two.stop("store-0")).isEmpty();
        assertThat(new Scene(placed(withStores(1, 1, "store-0"), "store-0")).stop("store-0"))
                .isEmpty();
    }

    @Test
    void gateProceedsWhileAMajorityIsLeft() {
        Scene scene = sound();
        assertThat(scene.gate("store-0")).isEmpty();
        down("store-1").accept(scene);
        assertThat(scene.gate("store-0")).contains("shard 0: store-1 is down");
    }

    @Test
    void gateHoldsForShardWithOneOrTwoVoters() {
        Scene one = new Scene(placed(withStores(1, 1, "store-0", "store-1"), "store-0"));
        assertThat(one.gate("store-0"))
                .containsExactly("shard 0: of 1 voter none may be missing: no majority would be left");
        assertThat(one.gate("store-1")).as("it has no replica").isEmpty();
        assertThat(one.stop("store-0")).isEmpty();
        assertThat(one.gate("store-0")).as("after the permission to stop").isNotEmpty();

        Scene two = new Scene(placed(withStores(1, 2, "store-0", "store-1"), "store-0 store-1"));
        assertThat(two.gate("store-1"))
                .containsExactly("shard 0: of 2 voters none may be missing: no majority would be left");
    }

    @Test
    void gateHoldsForShardThatHasLostItsMajority() {
        Scene scene = new Scene(placed(withStores(1, 3, "store-0", "store-1", "store-2"), "store-0 store-1 store-2"));
        down("store-0", "store-1").accept(scene);

        assertThat(scene.gate("store-2")).contains("shard 0: store-0 is down", "shard 0: store-1 is down");
        assertThat(scene.stop("store-2")).as("waiting protects nothing").isEmpty();
    }

    @Test
    void stopWaitsForShardWithMissingVoter() {
        ClusterState state = withStores(1, 3, "store-0", "store-1", "store-2", "store-3");
        Scene scene = new Scene(placed(state, "store-0 store-1"));
        assertThat(scene.stop("store-1")).containsExactly("shard 0: 2 of 3 voters");
        assertThat(scene.stop("store-3")).as("it has no replica").isEmpty();
    }

    @Test
    void stopIsAllowedBeforeShardsArePlaced() {
        Scene scene = new Scene(withStores(3, 3, "store-0", "store-1"));
        scene.leadingSinceMs = NOW;
        assertThat(scene.stop("store-0")).isEmpty();
    }

    private static Arguments row(String what, String name, String reason, Consumer<Scene> trouble) {
        return arguments(what, name, reason, trouble);
    }

    private static Consumer<Scene> down(String... names) {
        return scene -> {
            for (String name : names) {
                scene.silentSinceMs.put(name, NOW - StoreStop.GONE_MS);
                scene.apply(new ClusterCommand.SetPresence(
                        id(name), scene.state.store(id(name)).orElseThrow().incarnation(), Presence.DOWN, "a test", 9));
            }
        };
    }

    private static Consumer<Scene> lost(String name) {
        return scene -> scene.apply(register(id(name, 2), ""));
    }
}
