package dev.ashlar.coordinator.control;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.Order;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.placement.StoreOrders;
import dev.ashlar.coordinator.state.Applied;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardChange;
import dev.ashlar.coordinator.state.ShardRecord;
import dev.ashlar.coordinator.state.StoreRecord;
import dev.ashlar.coordinator.state.Transition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Simulated histories with {@code -Dsim.histories=N} seeds: stores register, die, return, lose disks, are slow and
 * leave for good; replicas are damaged or diverge; shards elect leaders and change members; coordinators fail over.
 * All failing seeds are printed;
 * {@code -Dsim.seed=N} runs only that one.
 */
@Tag("slow") // It takes hundreds of seeds to reach every kind of change and every planted bug.
class SeededHistoriesTest {
    /**
     * The name must not begin with {@code ashlar}: a service that a test of the same run starts would take it for a
     * setting.
     */
    private static final int HISTORIES = Integer.getInteger("sim.histories", 1_000);

    private static final int FAULTY_SECONDS = 60;
    private static final int SETTLE_SECONDS_MAX = 6_000;

    @Test
    void invariantsHoldAndClusterConverges() {
        Long only = Long.getLong("sim.seed");
        if (only != null) {
            play(only, Transition::apply, StoreOrders::ordersFor);
            return;
        }
        Series series = new Series(HISTORIES, Transition::apply);
        assertThat(series.failures.keySet())
                .withFailMessage(series::describeFailures)
                .isEmpty();
        Map<String, Integer> ended = series.ended;
        int registrations = series.registrations.get();
        System.out.printf("%d histories, %d registrations, changes ended: %s%n", HISTORIES, registrations, ended);
        // The histories prove something only if enough happens in them.
        assertThat(registrations).isGreaterThan(HISTORIES * 4);
        for (String kind : List.of(
                ShardChange.TRANSFER_LEADER,
                ShardChange.REBUILD,
                ShardChange.REPLACE,
                ShardChange.EVACUATE,
                ShardChange.MOVE,
                ShardChange.ADD,
                ShardChange.REMOVE)) {
            assertThat(ended.getOrDefault(kind, 0)).as(kind).isGreaterThan(HISTORIES / 100);
        }
    }

    /** The faults begin with the cluster, so they meet the copies of its seed. */
    @Test
    void aClusterThatStartsFromACheckpointConverges() {
        LongStream.range(0, HISTORIES / 10).parallel().forEach(seed -> {
            int replicas = seed % 4 == 0 ? 5 : 3;
            SimulatedCluster cluster = seed % 4 == 1
                    ? new SimulatedCluster(seed, Transition::apply, StoreOrders::ordersFor)
                    : new SimulatedCluster(seed, replicas, replicas + (int) (seed % 3));
            cluster.isSeeded = true;
            play(seed, cluster);
        });
    }

    @Test
    void aSeriesReportsAllItsFailingSeeds() {
        Series series = new Series(4, (_, _) -> {
            throw new IllegalStateException("bug");
        });

        assertThat(series.describeFailures()).contains("[0, 1, 2, 3]", "seed 0: ", "seed 3: ");
    }

    /** The results of the first seeds, all of which are played whether or not one fails. */
    private static final class Series {
        private static final int DESCRIBED_MAX = 10;

        final Map<Long, AssertionError> failures = new ConcurrentSkipListMap<>();
        final Map<String, Integer> ended = new ConcurrentSkipListMap<>();
        final AtomicInteger registrations = new AtomicInteger();

        Series(int seeds, SimulatedCluster.Rules rules) {
            LongStream.range(0, seeds).parallel().forEach(seed -> {
                try {
                    SimulatedCluster cluster = play(seed, rules, StoreOrders::ordersFor);
                    cluster.ended.forEach((kind, count) -> ended.merge(kind, count, Integer::sum));
                    registrations.addAndGet(cluster.registrations());
                } catch (AssertionError failed) {
                    failures.put(seed, failed);
                }
            });
        }

        String describeFailures() {
            return failures.values().stream()
                    .limit(DESCRIBED_MAX)
                    .map(AssertionError::getMessage)
                    .collect(Collectors.joining("\n\n", "failing seeds: " + failures.keySet() + "\n\n", ""));
        }
    }

    static Stream<PlantedBug> plantedBugs() {
        return Stream.of(
                rules("an incarnation is handed out twice", SeededHistoriesTest::sameIncarnationAgain),
                rules(
                        "a preference is taken and forgotten",
                        (state, command) -> command instanceof ClusterCommand.SetPreferredLeader
                                ? new Applied(state, List.of(), new Applied.Outcome.Done(0))
                                : Transition.apply(state, command)),
                rules(
                        "a change never ends",
                        (state, command) -> command instanceof ClusterCommand.EndChange
                                ? new Applied(state, List.of(), new Applied.Outcome.Refused("bug"))
                                : Transition.apply(state, command)),
                rules(
                        "two changes of one shard at a time",
                        (state, command) -> command instanceof ClusterCommand.StartChange
                                        || command instanceof ClusterCommand.StartTransfer
                                ? besideOthers(state, command)
                                : Transition.apply(state, command)),
                orders("a voter is removed whoever else is there", SeededHistoriesTest::removesAtOnce),
                orders("a lost voter is made anew under its number", SeededHistoriesTest::createsAgain));
    }

    @ParameterizedTest
    @MethodSource("plantedBugs")
    void aPlantedBugIsFound(PlantedBug bug) {
        assertThatThrownBy(() -> {
                    for (long seed = 0; seed < HISTORIES; seed++) {
                        play(seed, bug.rules(), bug.orders());
                    }
                })
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("seed");
    }

    record PlantedBug(String name, SimulatedCluster.Rules rules, SimulatedCluster.OrderSource orders) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static PlantedBug rules(String name, SimulatedCluster.Rules rules) {
        return new PlantedBug(name, rules, StoreOrders::ordersFor);
    }

    private static PlantedBug orders(String name, SimulatedCluster.OrderSource orders) {
        return new PlantedBug(name, Transition::apply, orders);
    }

    private static SimulatedCluster play(long seed, SimulatedCluster.Rules rules, SimulatedCluster.OrderSource orders) {
        return play(seed, new SimulatedCluster(seed, rules, orders));
    }

    private static SimulatedCluster play(long seed, SimulatedCluster cluster) {
        try {
            cluster.run(FAULTY_SECONDS, true);
            cluster.heal();
            cluster.settle(SETTLE_SECONDS_MAX);
            cluster.checkConverged();
            return cluster;
        } catch (AssertionError | RuntimeException failed) {
            throw new AssertionError("seed " + seed + ": " + failed + "\n" + cluster.describe(), failed);
        }
    }

    private static Applied sameIncarnationAgain(ClusterState state, ClusterCommand command) {
        Applied applied = Transition.apply(state, command);
        if (!(command instanceof ClusterCommand.RegisterStore register)
                || state.store(register.store()).isEmpty()) {
            return applied;
        }
        StoreRecord before = state.store(register.store()).orElseThrow();
        var stores = new TreeMap<>(applied.state().stores());
        stores.put(before.id().toString(), before);
        return new Applied(
                new ClusterState(
                        applied.state().meta(),
                        stores,
                        applied.state().shards(),
                        applied.state().changes()),
                applied.events(),
                new Applied.Outcome.Done(before.incarnation()));
    }

    private static Applied besideOthers(ClusterState state, ClusterCommand command) {
        Applied applied = Transition.apply(
                new ClusterState(state.meta(), state.stores(), state.shards(), new TreeMap<>()), command);
        var changes = new TreeMap<>(state.changes());
        changes.putAll(applied.state().changes());
        ClusterState after = applied.state();
        return new Applied(
                new ClusterState(after.meta(), after.stores(), after.shards(), changes),
                applied.events(),
                applied.outcome());
    }

    /** Planted bug: orders the removal of a voter as soon as a change has one to remove. */
    private static List<Order> removesAtOnce(StoreId store, ClusterState state, Observed observed, long nowMs) {
        List<Order> orders = new ArrayList<>();
        for (ShardChange change : state.changes().values()) {
            ShardRecord shard = state.shards().get(change.shard());
            if (change.changesMembers() && shard.replica(change.removes()).isPresent()) {
                observed.members(change.shard())
                        .ifPresent(members -> orders.add(new Order(
                                change.order(),
                                "remove",
                                change.shard(),
                                shard.replica(change.removes()).orElseThrow().info(),
                                members.members())));
            }
        }
        orders.addAll(StoreOrders.ordersFor(store, state, observed, nowMs));
        return orders;
    }

    /** Planted bug: orders the creation of every replica that the store's newer disk lacks. */
    private static List<Order> createsAgain(StoreId store, ClusterState state, Observed observed, long nowMs) {
        List<Order> orders = new ArrayList<>(StoreOrders.ordersFor(store, state, observed, nowMs));
        for (ShardRecord shard : state.shards().values()) {
            for (ReplicaRecord replica : shard.voters()) {
                if (replica.store().name().equals(store.name())) {
                    orders.add(new Order(1, "create_replica", shard.shard(), replica.info(), List.of(replica.info())));
                }
            }
        }
        return orders;
    }
}
