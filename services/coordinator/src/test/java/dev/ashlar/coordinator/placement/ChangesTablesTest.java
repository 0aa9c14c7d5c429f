package dev.ashlar.coordinator.placement;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.common.cluster.Order;
import dev.ashlar.common.cluster.ReplicaInfo;
import dev.ashlar.common.cluster.ReplicaReport;
import dev.ashlar.coordinator.HeartbeatRequests;
import dev.ashlar.coordinator.membership.MembersSeen;
import dev.ashlar.coordinator.membership.Observations;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.membership.StoreSeen;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Intent;
import dev.ashlar.coordinator.state.Presence;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardChange;
import dev.ashlar.coordinator.state.ShardRecord;

import static dev.ashlar.coordinator.Fixtures.NOW;
import static dev.ashlar.coordinator.Fixtures.after;
import static dev.ashlar.coordinator.Fixtures.beat;
import static dev.ashlar.coordinator.Fixtures.id;
import static dev.ashlar.coordinator.Fixtures.placed;
import static dev.ashlar.coordinator.Fixtures.register;
import static dev.ashlar.coordinator.Fixtures.steady;
import static dev.ashlar.coordinator.Fixtures.steadyBut;
import static dev.ashlar.coordinator.Fixtures.withStores;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;

/** Changes of members: which ones start, the order of their steps, and the orders of each step. */
class ChangesTablesTest {
    private static final long REPAIR_AFTER_MS = 600_000;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "all is well,                    a/x b/y c/z,     a b c, none,           ''",
        "a lost disk goes to its name,   a/x b/y c/z d/z, a b c, lost b,         rebuild_replica 2 on b",
        "a zone without comes first,     a/x b/x c/z d/y, a b c, lost b,         rebuild_replica 2 on d",
        "a silent store is waited for,   a/x b/y c/z d/y, a b c, down b,         ''",
        "then its replica moves,         a/x b/y c/z d/y, a b c, dead b,         replace_replica 2 on d",
        "when there is a spare store,    a/x b/y c/z,     a b c, dead b,         ''",
        "a decommission moves it,        a/x b/y c/z d/y, a b c, decommission b, evacuate_replica 2 on d",
        "from a silent store too,        a/x b/y c/z d/y, a b c, gone b,         replace_replica 2 on d",
        "few replicas are added to,      a/x b/y c/z,     a b,   none,           add_replica 0 on c",
    })
    void whatIsStarted(String name, String stores, String map, String trouble, String expected) {
        ClusterState state = placed(withStores(1, 3, stores.split(" ")), map);
        String leader = map.substring(0, 1);
        String[] words = trouble.split(" ");
        Observed observed = steady(state, leader);
        long repairAfterMs = REPAIR_AFTER_MS;
        switch (words[0]) {
            case "lost" -> {
                state = after(state, register(id(words[1], 2), zone(state, words[1])));
                observed = steady(state, leader);
            }
            case "down", "dead", "gone" -> {
                if (words[0].equals("gone")) {
                    state = after(state, intent(words[1], Intent.DECOMMISSION));
                }
                state = after(state, new ClusterCommand.SetPresence(id(words[1]), 1, Presence.DOWN, "silent", 5));
                observed = steadyBut(state, words[1], leader);
                repairAfterMs = words[0].equals("dead") ? NOW : repairAfterMs + NOW;
            }
            case "decommission" -> state = after(state, intent(words[1], Intent.DECOMMISSION));
            default -> {}
        }
        List<String> started = Repair.decide(state, observed, repairAfterMs, NOW, 1).stream()
                .map(ClusterCommand.StartChange.class::cast)
                .map(c -> c.kind() + " " + c.removes() + " on "
                        + c.addOn().getFirst().name())
                .toList();
        assertThat(String.join(", ", started)).as(name).isEqualTo(expected);
    }

    @ParameterizedTest(name = "a cluster made with three stores, then replication factor 5: {0}")
    @CsvSource({
        "one store more,          d,   a b c,     '', ''",
        "two stores more,         d e, a b c,     '', 'add_replica: it has 3 of 5 replicas'",
        "all of them have one,    d e, a b c d e, '', ''",
        "one of them is to go,    d e, a b c d e, b,  'remove_replica: it is not needed: the stores that are left hold 3 replicas'",
    })
    void higherReplicationFactorIsUsed(String name, String joined, String map, String leaves, String expected) {
        ClusterState state = withStores(1, 3, "a", "b", "c");
        for (String store : joined.split(" ")) {
            state = after(state, register(id(store), ""));
        }
        state = placed(state, map);
        if (!leaves.isEmpty()) {
            state = after(state, intent(leaves, Intent.DECOMMISSION));
        }
        state = state.withReplicationFactor(5);
        List<String> started = Repair.decide(state, steady(state, "a"), REPAIR_AFTER_MS, NOW, 1).stream()
                .map(ClusterCommand.StartChange.class::cast)
                .map(c -> c.kind() + ": " + c.reason())
                .toList();
        assertThat(String.join(", ", started)).as(name).isEqualTo(expected);
    }

    @Test
    void lostVoterIsRemovedFirst() {
        ClusterState state = after(placed(withStores(1, 3, "a", "b", "c"), "a b c"), register(id("b", 2), ""));
        assertThat(steps(state, "a", 0)).containsExactly("removing", "adding", "promoting");
    }

    @Test
    void silentVoterIsRemovedAfterCatchUp() {
        ClusterState state = placed(withStores(1, 3, "a", "b", "c", "d"), "a b c");
        state = after(state, new ClusterCommand.SetPresence(id("b"), 1, Presence.DOWN, "silent", 5));
        assertThat(steps(state, "a", 0)).containsExactly("adding", "removing", "promoting");
    }

    @Test
    void runningVoterIsRemovedLastAfterItsLeadership() {
        ClusterState state = placed(withStores(1, 3, "a", "b", "c", "d"), "a b c");
        state = after(state, intent("a", Intent.DECOMMISSION));
        assertThat(steps(state, "a", REPAIR_AFTER_MS))
                .containsExactly("adding", "promoting", "transfer_leader", "removing");
    }

    @ParameterizedTest(name = "of a b c there are {0}; then {1}: {2}")
    @CsvSource({
        "'a b c', 'a b',     false", // a fully replicated shard loses no voter
        "'a b c', 'a b c d', true",
        "'a b',   'a b',     true", // the voter that is down is removed
        "'a b',   'a c',     false", // a voter that is up is not removed
        "'a b',   'a b c d', true", // three of four are needed and up: no margin, as before
        "'a',     'a b',     false", // no quorum: nothing is ordered
        "'a',     'a b c d', false",
    })
    void changesKeepQuorumMargin(String healthy, String then, boolean kept) {
        ClusterState state = placed(withStores(1, 3, "a", "b", "c", "d"), "a b c");
        ShardRecord shard = state.shards().get(0);
        Observed observed = steady(state, "a");
        var stores = new HashMap<>(observed.stores());
        Stream.of("b", "c").filter(store -> !healthy.contains(store)).forEach(store -> stores.remove(id(store)));
        Observed seen = new Observed(
                0,
                stores,
                observed.leaders(),
                observed.members(),
                observed.changesSinceMs(),
                observed.transferNotBeforeMs(),
                observed.changeNotBeforeMs(),
                Map.of(),
                Map.of());
        List<ReplicaRecord> after = new ArrayList<>();
        for (String store : then.split(" ")) {
            // The new voter is as healthy as the leader.
            after.add(shard.on(id(store)).orElse(new ReplicaRecord(id("a"), 1, ReplicaRecord.Kind.VOTER, 0)));
        }
        assertThat(new ShardFacts(state, shard, seen, NOW).keepsQuorum(after)).isEqualTo(kept);
    }

    @Test
    void damagedVoterIsReplaced() {
        ClusterState state = placed(withStores(1, 3, "a", "b", "c"), "a b c");
        Observed observed = withDamageOfB(steady(state, "a"), "it differs");
        ClusterState removing = after(
                state, Repair.decide(state, observed, REPAIR_AFTER_MS, NOW, 1).toArray(ClusterCommand[]::new));
        assertThat(StoreOrders.ordersFor(id("a"), removing, observed, NOW))
                .as("before fresh heartbeats")
                .isEmpty();
        assertThat(orders(removing, "a", observed))
                .extracting(Order::type, order -> order.target().replica())
                .containsExactly(tuple("remove", 2L));

        ShardRecord shard = removing.shards().get(0);
        List<ReplicaInfo> rest =
                infos(shard).stream().filter(member -> member.replica() != 2).toList();
        ClusterState removed = after(
                removing,
                new ClusterCommand.ConfirmMembers(0, 9, rest, 5),
                new ClusterCommand.EndChange(removing.changes().firstKey(), true, "done", 6));
        assertThat(Repair.decide(removed, steady(removed, "a"), REPAIR_AFTER_MS, NOW, 1).stream()
                        .map(ClusterCommand.StartChange.class::cast)
                        .map(change -> change.kind() + " on "
                                + change.addOn().getFirst().name()))
                .containsExactly("add_replica on b");
    }

    @Test
    void divergedLeaderIsRemovedBeforeItCanCopyItsDataToALearner() {
        ClusterState state = placed(withStores(1, 3, "a", "b", "c", "d"), "a b c");
        String damage = "its checksum at index 7 differs";
        Observed follows = withDamageOfB(steady(state, "a"), damage);
        Observed leads = withDamageOfB(steady(state, "b"), damage);

        assertThat(Repair.decide(state, leads, REPAIR_AFTER_MS, NOW, 1))
                .singleElement()
                .hasFieldOrPropertyWithValue("kind", "remove_replica");

        ClusterState begun = after(
                state, Repair.decide(state, follows, REPAIR_AFTER_MS, NOW, 1).getFirst());
        assertThat(ChangeStep.of(begun.changeOf(0).orElseThrow(), begun, leads, NOW))
                .isEqualTo(new ChangeStep.At("removing"));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({"its checksum at index 7 differs, transfer_leader, 1", "a bad block, add_learner, 4"})
    void divergedLeaderThatTheQuorumNeedsHandsOverBeforeTheLearnerJoins(String damage, String order, long target) {
        ClusterState state = placed(withStores(1, 3, "a", "b", "c", "d"), "a b c");
        Observed seen = withDamageOfB(steadyBut(state, "c", "b"), damage);
        state = after(state, Repair.decide(state, seen, REPAIR_AFTER_MS, NOW, 1).getFirst());
        state = after(
                state, ReplicaCreation.decide(state, steady(state, "b"), 1).orElseThrow());
        state = after(state, Changes.decide(state, seen, NOW, 1).toArray(ClusterCommand[]::new));
        assertThat(state.changeOf(0).orElseThrow().step()).isEqualTo(ChangeStep.ADDING);

        assertThat(orders(state, "b", seen))
                .extracting(Order::type, given -> given.target().replica())
                .containsExactly(tuple(order, target));
    }

    @ParameterizedTest(name = "{0}; learner added: {1}, after {2} ms: {3}")
    @CsvSource({
        "a bad block,                     false, 10000, creating",
        "a bad block,                     true,  0,     catching_up",
        "its checksum at index 7 differs, false, 0,     creating",
        "its checksum at index 7 differs, false, 10000, removing",
        "its checksum at index 7 differs, true,  0,     removing",
    })
    void damagedVoterWaitsForTheLearnerAndUnlessItServesWrongDataForTheCopy(
            String damage, boolean isAdded, long tookMs, String step) {
        ClusterState state = placed(withStores(1, 3, "a", "b", "c", "d"), "a b c");
        Observed seen = withDamageOfB(steady(state, "a"), damage);
        state = after(state, Repair.decide(state, seen, REPAIR_AFTER_MS, NOW, 1).getFirst());
        ShardChange change = state.changeOf(0).orElseThrow();
        assertThat(change.kind()).isEqualTo(ShardChange.REBUILD);
        assertThat(change.removes()).isEqualTo(2);
        if (isAdded) {
            state = after(
                    state, ReplicaCreation.decide(state, steady(state, "a"), 1).orElseThrow());
        }
        Observed observed = new Observed(
                0,
                seen.stores(),
                seen.leaders(),
                isAdded ? steady(state, "a").members() : seen.members(),
                Map.of(change.order(), NOW - tookMs),
                Map.of(),
                Map.of(),
                seen.damaged(),
                Map.of());

        assertThat(ChangeStep.of(change, state, observed, NOW)).isEqualTo(new ChangeStep.At(step));
    }

    @Test
    void damagedVoterFreesItsStoreWhenTheSpareLacksDiskSpace() {
        ClusterState state = placed(withStores(1, 3, "a", "b", "c", "d"), "a b c");
        long epoch = state.shards().get(0).epoch();
        state = after(state, change(ShardChange.REBUILD, epoch, List.of(id("d")), 2, ChangeStep.CREATING));
        Observed observed = withDamageOfB(withoutDiskSpace(steady(state, "a"), "d"), "a bad block");

        state = after(state, Changes.decide(state, observed, NOW, 1).toArray(ClusterCommand[]::new));

        assertThat(Repair.decide(state, observed, REPAIR_AFTER_MS, NOW, 1))
                .singleElement()
                .hasFieldOrPropertyWithValue("kind", ShardChange.REMOVE)
                .hasFieldOrPropertyWithValue("removes", 2L);
    }

    private static Observed withDamageOfB(Observed seen, String damage) {
        return new Observed(
                0,
                seen.stores(),
                seen.leaders(),
                seen.members(),
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of(0, Map.of(2L, damage)),
                Map.of());
    }

    /** Regression: repair tried a store without disk space again and again, although another one had some. */
    @ParameterizedTest(name = "stores {0}: {1}")
    @CsvSource({
        "a b c d e, remove_replica of 4", // another store has the disk space and is next
        "a b c d,   ''", // no other store: wait for free disk space
    })
    void learnerWithoutDiskSpaceIsReplaced(String stores, String expected) {
        ClusterState state = placed(withStores(1, 3, stores.split(" ")), "a b c");
        state = after(state, new ClusterCommand.SetPresence(id("c"), 1, Presence.DOWN, "silent", 5));
        long epoch = state.shards().get(0).epoch();
        state = after(state, change(ShardChange.REPLACE, epoch, List.of(id("d")), 3, ChangeStep.CREATING));
        Observed observed = withoutDiskSpace(steadyBut(state, "c", "a"), "d");
        state = after(state, Changes.decide(state, observed, NOW, 1).toArray(ClusterCommand[]::new));
        assertThat(Repair.decide(state, observed, NOW, NOW, 1).stream()
                        .map(ClusterCommand.StartChange.class::cast)
                        .map(change -> change.kind() + " of " + change.removes())
                        .collect(Collectors.joining()))
                .isEqualTo(expected);
    }

    /** The store with the replica is healthy, so that giving up the change loses nothing. */
    @Test
    void moveToStoreWithoutDiskSpaceFails() {
        ClusterState state = placed(withStores(1, 3, "a", "b", "c", "d"), "a b c");
        long epoch = state.shards().get(0).epoch();
        state = after(state, change(ShardChange.MOVE, epoch, List.of(id("d")), 3, ChangeStep.CREATING));
        ShardChange move = state.changes().values().iterator().next();
        Observed well = steady(state, "a");
        assertThat(ChangeStep.of(move, state, well, NOW)).isInstanceOf(ChangeStep.At.class);
        assertThat(ChangeStep.of(move, state, withoutDiskSpace(well, "d"), NOW))
                .isEqualTo(new ChangeStep.Over(false, "d lacks the disk space for it"));
    }

    private static Observed withoutDiskSpace(Observed all, String name) {
        var stores = new HashMap<>(all.stores());
        stores.computeIfPresent(
                id(name),
                (id, seen) -> new StoreSeen(
                        seen.incarnation(),
                        seen.lastMs(),
                        seen.sinceMs(),
                        seen.state(),
                        Map.of(),
                        List.of(),
                        List.of(),
                        0,
                        0,
                        seen.readiness(),
                        seen.readySinceMs(),
                        Map.of("no_room_for_snapshot:0", NOW),
                        null,
                        null,
                        null,
                        List.of(),
                        "",
                        false));
        return new Observed(
                0,
                stores,
                all.leaders(),
                all.members(),
                all.changesSinceMs(),
                all.transferNotBeforeMs(),
                all.changeNotBeforeMs(),
                Map.of(),
                Map.of());
    }

    @Test
    void storeDestroysOnlyRemovedReplicas() {
        ClusterState state = placed(withStores(1, 3, "a", "b", "c"), "a b c");
        ShardRecord before = state.shards().get(0);
        List<ReplicaInfo> rest = List.of(
                before.replica(1).orElseThrow().info(),
                before.replica(2).orElseThrow().info());
        ClusterState removed = after(state, new ClusterCommand.ConfirmMembers(0, 9, rest, 5));
        Observed stillThere = reporting(state, removed, "c");
        assertThat(StoreOrders.ordersFor(id("c"), removed, stillThere, NOW))
                .extracting(Order::type, order -> order.target().replica())
                .containsExactly(tuple("destroy_replica", 3L));
        assertThat(StoreOrders.ordersFor(id("c"), state, reporting(state, state, "c"), NOW))
                .isEmpty();
    }

    /** The order to add the learner has timed out, and may still take effect. */
    @ParameterizedTest(name = "{0}: {5}")
    @CsvSource({
        "the leader reports nothing in flight,  7000, 7000,  0, 0,    done",
        "the removal has just begun,            3000, 7000,  0, 0,    goes on",
        "the leader is new,                     7000, 3000,  0, 0,    goes on",
        "the leader knows of a change,          7000, 7000, 42, 0,    goes on",
        "the leader was not heard lately,       7000, 7000,  0, 4000, goes on",
    })
    void learnerThatCannotJoinAnyMoreIsDropped(
            String name, long runsMs, long leadsMs, long changeIndex, long heardMsAgo, String then) {
        ClusterState state = placed(withStores(1, 3, "a", "b", "c", "d"), "a b c");
        long epoch = state.shards().get(0).epoch();
        state = after(state, change(ShardChange.MOVE, epoch, List.of(id("d")), 3, ChangeStep.CREATING));
        state = after(state, new ClusterCommand.EndChange(state.changes().firstKey(), false, "undone", 5));
        List<ReplicaInfo> members = infos(state.shards().get(0)).subList(0, 3);
        ClusterState removing = after(
                state, change(ShardChange.REMOVE, state.shards().get(0).epoch(), List.of(), 4, ChangeStep.REMOVING));
        Observations observations = new Observations(0);
        observations.refresh(removing, NOW - runsMs);
        for (long at = NOW - leadsMs; at <= NOW - heardMsAgo; at += 1_000) {
            observations.onHeartbeat(removing, id("a"), leading(removing, members, changeIndex), at);
        }
        observations.onHeartbeat(removing, id("b"), beat(removing, id("b"), "a"), NOW);
        Observed seen = observations.snapshot();
        Observed observed = new Observed(
                0,
                seen.stores(),
                seen.leaders(),
                Map.of(0, new MembersSeen(0, members)),
                seen.changesSinceMs(),
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of());
        assertThat(StoreOrders.ordersFor(id("a"), removing, observed, NOW)).isEmpty();
        assertThat(StoreOrders.ordersFor(id("d"), removing, observed, NOW))
                .as("it is not to be created either")
                .isEmpty();
        assertThat(Changes.decide(removing, observed, NOW, 1).stream()
                        .map(ClusterCommand.EndChange.class::cast)
                        .map(ClusterCommand.EndChange::ok))
                .as(name)
                .containsExactlyElementsOf(then.equals("done") ? List.of(true) : List.of());
    }

    private static ClusterCommand.StartChange change(
            String kind, long epoch, List<StoreId> addOn, long removes, String step) {
        return new ClusterCommand.StartChange(kind, 0, epoch, addOn, 0, removes, step, "test", 4);
    }

    /** The leader's heartbeat. With an index, the leader uses members that are not committed yet. */
    private static HeartbeatRequest leading(ClusterState state, List<ReplicaInfo> members, long changeIndex) {
        ReplicaReport report = new ReplicaReport(0, 1, "leader", 5, 1, 40, 40, 0, 7, changeIndex, members, null, null);
        return HeartbeatRequests.plain("a", id("a").diskId(), 1, "up", List.of(report), List.of(), List.of(), 0, 0);
    }

    private static Observed reporting(ClusterState told, ClusterState known, String store) {
        var observations = new Observations(0);
        observations.onHeartbeat(known, id(store), beat(told, id(store), "a"), NOW);
        return observations.snapshot();
    }

    /** Runs the change that repair starts to its end. Orders succeed at once, and a learner catches up at once. */
    private static List<String> steps(ClusterState from, String leads, long repairAfterMs) {
        ClusterState state = from;
        String leader = leads;
        List<String> steps = new ArrayList<>();
        List<ReplicaInfo> members = infos(state.shards().get(0));
        long index = 0;
        for (int turn = 0; turn < 40; turn++) {
            Observed observed = observe(state, leader, new MembersSeen(index, members));
            List<ClusterCommand> commands = new ArrayList<>();
            ReplicaCreation.decide(state, observed, 1).ifPresent(commands::add);
            commands.addAll(Changes.decide(state, observed, NOW, 1));
            if (turn == 0) {
                commands.addAll(Repair.decide(state, observed, repairAfterMs, NOW, 1));
            }
            for (ClusterCommand command : commands) {
                state = after(state, command);
                if (command instanceof ClusterCommand.StepChange step) {
                    steps.add(step.to());
                }
                if (command instanceof ClusterCommand.EndChange end) {
                    assertThat(end.ok()).as(end.reason()).isTrue();
                    return steps;
                }
            }
            for (Order order : orders(state, leader, observed)) {
                if (order.type().equals("transfer_leader")) {
                    leader = StoreId.parse(order.target().store()).name();
                    steps.removeLast();
                    steps.addAll(List.of("transfer_leader", "removing"));
                    continue;
                }
                List<ReplicaInfo> next = new ArrayList<>(members);
                next.removeIf(member -> member.replica() == order.target().replica());
                switch (order.type()) {
                    case "add_learner" -> next.add(order.target());
                    case "promote" ->
                        next.add(new ReplicaInfo(
                                order.target().store(), order.target().replica(), "voter"));
                    default -> {}
                }
                members = next;
                index++;
                state = after(state, new ClusterCommand.ConfirmMembers(0, index, members, 1));
            }
        }
        throw new AssertionError("no end after " + steps);
    }

    /** The orders for the leader, one heartbeat after the change has reached its step. */
    private static List<Order> orders(ClusterState state, String leader, Observed seen) {
        Map<Long, Long> sinceMs = Map.of(state.changeOf(0).orElseThrow().order(), NOW - 1_000);
        Observed observed = new Observed(
                0,
                seen.stores(),
                seen.leaders(),
                seen.members(),
                sinceMs,
                Map.of(),
                Map.of(),
                seen.damaged(),
                Map.of());
        Optional<StoreId> store = state.shards().get(0).replicas().stream()
                .map(ReplicaRecord::store)
                .filter(id -> id.name().equals(leader))
                .findFirst();
        return StoreOrders.ordersFor(store.orElseThrow(), state, observed, NOW).stream()
                .filter(order -> !order.type().equals("create_replica"))
                .toList();
    }

    /** Observations in which every store is up and has created its replica. */
    private static Observed observe(ClusterState state, String leader, MembersSeen members) {
        String silent = state.presentStores().stream()
                .filter(store -> store.presence() == Presence.DOWN)
                .map(store -> store.id().name())
                .findFirst()
                .orElse("");
        Observed all = steadyBut(state, silent, leader);
        return new Observed(
                0,
                all.stores(),
                all.leaders(),
                Map.of(0, members),
                all.changesSinceMs(),
                all.transferNotBeforeMs(),
                all.changeNotBeforeMs(),
                Map.of(),
                Map.of());
    }

    private static List<ReplicaInfo> infos(ShardRecord shard) {
        return shard.replicas().stream().map(ReplicaRecord::info).toList();
    }

    private static String zone(ClusterState state, String store) {
        return state.store(id(store)).orElseThrow().zone();
    }

    private static ClusterCommand.SetIntent intent(String store, Intent intent) {
        return new ClusterCommand.SetIntent(id(store), intent, "asked for", 4, false);
    }
}
