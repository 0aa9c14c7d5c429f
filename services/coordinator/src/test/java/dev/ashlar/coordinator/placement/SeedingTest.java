package dev.ashlar.coordinator.placement;

import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.SeedState;
import dev.ashlar.coordinator.Fixtures;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;

import static dev.ashlar.common.cluster.SeedState.DECLINED;
import static dev.ashlar.common.cluster.SeedState.NONE;
import static dev.ashlar.common.cluster.SeedState.RECEIVING;
import static dev.ashlar.common.cluster.SeedState.STAGED;
import static dev.ashlar.common.cluster.SeedState.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

class SeedingTest {
    private static final ClusterState NEW = Fixtures.withStores(2, 3, "a", "b", "c");
    private static final ClusterCommand.PlaceShards ORDINARY =
            new ClusterCommand.PlaceShards(InitialPlacement.place(NEW.presentStores(), 2, 3), 1);

    @Test
    void aClusterFormsEmptyUnlessItWaitsOrIsBeingSeeded() {
        assertThat(seeding(false, NONE, NONE).placement(ORDINARY)).hasValue(ORDINARY);
        assertThat(seeding(true, NONE, DECLINED).placement(ORDINARY)).hasValue(ORDINARY);
        assertThat(seeding(true, NONE, UNKNOWN).placement(ORDINARY))
                .as("an older store")
                .hasValue(ORDINARY);

        assertThat(seeding(true, NONE, NONE).placement(ORDINARY)).isEmpty();
        assertThat(seeding(false, NONE, RECEIVING).placement(ORDINARY)).isEmpty();
        assertThat(seeding(true, DECLINED, RECEIVING).placement(ORDINARY)).isEmpty();
    }

    @Test
    void oneSeededStoreGetsAllShardsAlone() {
        assertThat(storesOf(seeding(false, DECLINED, STAGED)))
                .containsExactly(List.of(Fixtures.id("b")), List.of(Fixtures.id("b")));
        assertThat(storesOf(seeding(true, STAGED, STAGED)))
                .containsExactly(List.of(Fixtures.id("a")), List.of(Fixtures.id("a")));
    }

    @Test
    void aSeededReplicaIsNeverCreatedEmptyWhateverItsStoreReportsLater() {
        ClusterState seeded = Fixtures.after(
                NEW, seeding(true, STAGED, NONE).placement(ORDINARY).orElseThrow());

        assertThat(orders(seeding(false, NONE, DECLINED), seeded)).containsExactly("seed_replica", "seed_replica");
        assertThat(orders(seeding(true, STAGED, NONE), Fixtures.after(NEW, ORDINARY)))
                .containsExactly("create_replica", "create_replica");
    }

    @Test
    void aSingleReplicaIsCreatedEmptyOnlyIfNoSeedIsExpected() {
        ClusterState single = Fixtures.after(
                Fixtures.withStores(1, 1, "a", "b"),
                new ClusterCommand.PlaceShards(List.of(new ClusterCommand.Placement(0, List.of(Fixtures.id("a")))), 1));

        assertThat(orders(seeding(false, NONE, NONE), single)).containsExactly("create_replica");
        assertThat(orders(seeding(true, NONE, DECLINED), single)).containsExactly("create_replica");
        assertThat(orders(seeding(false, STAGED, NONE), single)).containsExactly("seed_replica");
        assertThat(orders(seeding(true, NONE, NONE), single)).containsExactly("seed_replica");
    }

    @Test
    void theStateFollowsTheSeedAndThenTheMap() {
        Seeding waiting = seeding(true, NONE, NONE);
        ClusterState copying = Fixtures.placed(NEW, "a", "a");

        assertThat(waiting.state(NEW, false)).as("stores or disks are missing").isEqualTo(SeedState.FORMING);
        assertThat(waiting.state(NEW, true)).isEqualTo(SeedState.WAITING);
        assertThat(seeding(true, RECEIVING, STAGED).state(NEW, true)).isEqualTo(STAGED);
        assertThat(waiting.state(copying, false)).isEqualTo(SeedState.COPYING);
        assertThat(waiting.state(Fixtures.after(copying, Fixtures.register(Fixtures.id("a", 2), "")), false))
                .isEqualTo(SeedState.LOST);
        assertThat(waiting.state(Fixtures.placed(NEW, "a b c", "a b c"), false)).isEqualTo(SeedState.FORMED);
    }

    private static Seeding seeding(boolean awaitsRestore, SeedState ofA, SeedState ofB) {
        return new Seeding(awaitsRestore, Map.of(Fixtures.id("a"), ofA, Fixtures.id("b"), ofB));
    }

    private static List<List<StoreId>> storesOf(Seeding seeding) {
        return ((ClusterCommand.PlaceShards) seeding.placement(ORDINARY).orElseThrow())
                .placements().stream().map(ClusterCommand.Placement::stores).toList();
    }

    private static List<String> orders(Seeding seeding, ClusterState state) {
        StoreId store = Fixtures.id("a");
        return StoreOrders.ordersFor(store, state, Observed.nothing(0), 0).stream()
                .map(order -> seeding.order(order, store, state).type())
                .toList();
    }
}
