package dev.ashlar.coordinator.placement;

import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.common.cluster.Alarms;
import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.common.cluster.MemberProgress;
import dev.ashlar.common.cluster.ReplicaCheck;
import dev.ashlar.common.cluster.ReplicaReport;
import dev.ashlar.coordinator.Fixtures;
import dev.ashlar.coordinator.membership.Observations;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.ReplicaRecord;
import dev.ashlar.coordinator.state.ShardChange;
import dev.ashlar.coordinator.state.ShardRecord;
import dev.ashlar.coordinator.state.StoreRecord;

import static dev.ashlar.coordinator.Fixtures.NOW;
import static dev.ashlar.coordinator.Fixtures.id;
import static dev.ashlar.coordinator.Fixtures.placed;
import static dev.ashlar.coordinator.Fixtures.withStores;
import static org.assertj.core.api.Assertions.assertThat;

class ShardFactsTest {
    /** Store a leads. */
    @ParameterizedTest(name = "{0} without c; damaged: {1}, slow: {2}")
    @CsvSource({
        "a b c,   c,     '',    true",
        "a b c,   c,     b,     false",
        "a b c,   b c,   '',    true",
        "a b c,   a b c, '',    false",
        "a b c d, '',    '',    true",
        "a b c d, '',    b c,   true",
        "a b c d, '',    a b c, true",
    })
    void aVoterIsRemovedOnlyIfTheOthersCarryTheQuorum(String voters, String damaged, String slow, boolean removed) {
        ClusterState state = placed(withStores(1, 3, "a", "b", "c", "d"), voters);
        ShardRecord shard = state.shards().get(0);
        Observed observed = observed(state, damaged, slow);

        boolean permitted = new ShardFacts(state, shard, observed, NOW)
                .keepsQuorum(shard.voters().stream()
                        .filter(voter -> !voter.store().equals(id("c")))
                        .toList());

        assertThat(permitted).isEqualTo(removed);
    }

    /** The removal of c leaves a and b. */
    @ParameterizedTest
    @CsvSource({"its checksum at index 7 differs, true", "a bad block, false"})
    void withoutTheLeadersEvidenceADivergedVoterCountsByItsReportButNoWitness(String damageOfB, boolean removed) {
        ClusterState state = placed(withStores(1, 3, "a", "b", "c"), "a b c");
        ShardRecord shard = state.shards().get(0);
        Observed seen = Fixtures.steady(state, "a");
        Observed observed = new Observed(
                seen.leadingSinceMs(),
                seen.stores(),
                seen.leaders(),
                seen.members(),
                Map.of(),
                Map.of(),
                Map.of(),
                Map.of(0, Map.of(2L, damageOfB, 3L, "a bad block")),
                Map.of());

        boolean permitted = new ShardFacts(state, shard, observed, NOW)
                .mayRemove(shard.replica(3).orElseThrow());

        assertThat(permitted).isEqualTo(removed);
    }

    /** Voter b has responded since the step began, five seconds ago, and still counts as healthy. */
    @ParameterizedTest
    @CsvSource({"0, 1", "250, 1", "1000, 0", "2900, 0"})
    void aDelayedRemovalCountsNoOldResponse(long silentMs, int orders) {
        ClusterState state = placed(withStores(1, 3, "a", "b", "c"), "a b c");
        state = Fixtures.after(
                state, Repair.decide(state, observed(state, "c", ""), 0, NOW, 1).getFirst());

        assertThat(StoreOrders.ordersFor(id("a"), state, observed(state, "c", "", silentMs), NOW))
                .hasSize(orders);
    }

    /** A learner's addition that cannot commit would block the removal too. */
    @ParameterizedTest
    @CsvSource({"0, rebuild_replica", "20000, remove_replica"})
    void aLearnerComesFirstOnlyIfTheShardCanCommit(long silentMs, String kind) {
        ClusterState state = placed(withStores(1, 3, "a", "b", "c"), "a b");

        assertThat(Repair.decide(state, observed(state, "b", "", silentMs), 0, NOW, 1))
                .singleElement()
                .hasFieldOrPropertyWithValue("kind", kind);
    }

    @Test
    void aDamagedLearnerIsRemovedAndNotPromoted() {
        ClusterState two = placed(withStores(1, 3, "a", "b", "c"), "a b");
        ClusterState adding = Fixtures.after(
                two, Repair.decide(two, observed(two, "", ""), 0, NOW, 1).getFirst());
        ShardChange change = adding.changeOf(0).orElseThrow();

        assertThat(ChangeStep.of(change, adding, observed(adding, "c", ""), NOW))
                .isEqualTo(new ChangeStep.Over(false, "the new replica is damaged"));

        ClusterState ended = Fixtures.after(adding, new ClusterCommand.EndChange(change.id(), false, "damaged", 2));
        assertThat(Repair.decide(ended, observed(ended, "c", ""), 0, NOW, 3))
                .singleElement()
                .hasFieldOrPropertyWithValue("removes", change.replica());
    }

    /** All members store the leader's entries. Damaged followers could not open their state, and send no report. */
    private static Observed observed(ClusterState state, String damaged, String slow) {
        return observed(state, damaged, slow, 0);
    }

    /** @param silentMs for how long the leader has missed the responses of b */
    private static Observed observed(ClusterState state, String damaged, String slow, long silentMs) {
        ShardRecord shard = state.shards().get(0);
        Observations observations = new Observations(0);
        observations.refresh(state, NOW - 5_000);
        for (long at = NOW - 10_000; at <= NOW; at += 1_000) {
            for (StoreRecord store : state.presentStores()) {
                String name = store.id().name();
                List<ReplicaReport> reports = shard.on(store.id()).stream()
                        .filter(_ -> name.equals("a") || !damaged.contains(name))
                        .map(replica -> report(shard, replica.replica(), silentMs))
                        .toList();
                List<ReplicaCheck> checks = shard.on(store.id()).stream()
                        .filter(_ -> damaged.contains(name))
                        .map(replica -> new ReplicaCheck(0, replica.replica(), 0, 0, "", "a bad block"))
                        .toList();
                List<String> alarms = slow.contains(name) ? List.of(Alarms.DISK_SLOW) : List.of();
                HeartbeatRequest beat = new HeartbeatRequest(
                        name,
                        "",
                        store.incarnation(),
                        "up",
                        reports,
                        List.of(),
                        alarms,
                        0,
                        0,
                        "",
                        List.of(),
                        checks,
                        0,
                        0,
                        null,
                        0,
                        null,
                        null,
                        List.of(),
                        "",
                        "");
                observations.onHeartbeat(state, store.id(), beat, at);
            }
        }
        observations.refresh(state, NOW);
        return observations.snapshot();
    }

    private static ReplicaReport report(ShardRecord shard, long replica, long silentMs) {
        long leader = shard.on(id("a")).orElseThrow().replica();
        var members = shard.replicas().stream().map(ReplicaRecord::info).toList();
        List<MemberProgress> progress = members.stream()
                .map(member -> new MemberProgress(member.replica(), true, member.replica() == 2 ? silentMs : 0, 0))
                .toList();
        String role = replica == leader ? "leader" : "follower";
        return new ReplicaReport(
                0, replica, role, 5, leader, 9, 9, 0, 7, shard.membersIndex(), members, null, progress);
    }
}
