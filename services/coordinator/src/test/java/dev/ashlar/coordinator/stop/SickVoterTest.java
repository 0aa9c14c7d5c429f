package dev.ashlar.coordinator.stop;

import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.common.Limits;
import dev.ashlar.common.cluster.Alarms;
import dev.ashlar.common.cluster.ClusterSummary;
import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.cluster.MemberProgress;
import dev.ashlar.coordinator.Fixtures;
import dev.ashlar.coordinator.journal.Journal;
import dev.ashlar.coordinator.membership.ShardHealth;
import dev.ashlar.coordinator.membership.VoterHealth;
import dev.ashlar.coordinator.placement.LeaderMoves;
import dev.ashlar.coordinator.placement.LeaderSpread;
import dev.ashlar.coordinator.placement.Repair;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ShardRecord;
import dev.ashlar.coordinator.view.ClusterViews;
import dev.ashlar.coordinator.view.Health;
import dev.ashlar.coordinator.view.StorePhases;
import dev.ashlar.coordinator.view.Summaries;

import static dev.ashlar.coordinator.Fixtures.NOW;
import static dev.ashlar.coordinator.Fixtures.id;
import static dev.ashlar.coordinator.Fixtures.placed;
import static dev.ashlar.coordinator.Fixtures.withStores;
import static org.assertj.core.api.Assertions.assertThat;

/** The safe stop, the status, the choice of a leader and repair agree about a sick voter. Store a leads. */
class SickVoterTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            value = {
                // fault of b | also seen without the leader's evidence | reason of the stop | problem, if it differs
                "hung    | true  | b has a slow disk                                      | b: disk_slow",
                "slow    | true  | b has a slow disk                                      | b: disk_slow",
                "full    | true  | b has a full disk                                      | b: disk_full",
                "no-room | true  | b lacks the disk space for a snapshot                  | b: no_room_for_snapshot:0",
                "cut     | true  | the replica on b does not follow the leader            |",
                "lag     | true  | the replica on b is 5001 entries behind                |",
                "mute    | false | the replica on b does not respond to the leader        |",
                "link    | false | the replica on b takes more than 3 s to store an entry |",
                "unknown | false | the replica on b is not confirmed by the leader yet    |",
            })
    void aSickFollowerCountsNowhere(String fault, boolean withoutEvidence, String reason, String problem) {
        for (boolean evidence : withoutEvidence ? List.of(true, false) : List.of(true)) {
            Scene scene = scene("ok " + fault + " ok");
            scene.evidence = evidence;

            assertThat(scene.gate("c")).containsExactly("shard 0: " + reason);
            assertThat(scene.stop("c")).containsExactly("shard 0: " + reason);
            assertThat(scene.stop("a")).containsExactly("shard 0: " + reason);
            assertThat(health(scene))
                    .isEqualTo(new Health("degraded", List.of(problem == null ? "shard 0: " + reason : problem)));
            assertThat(summary(scene)).isEqualTo(new ClusterSummary("Another failure loses the quorum.", false, 0));
            assertThat(transfersToB(scene)).isEmpty();
            assertThat(Repair.decide(scene.state, scene.observed(), 0, NOW, 1))
                    .as("no rebuild, although a store is spare")
                    .isEmpty();
            assertThat(scene.stop("b")).as("the sick store itself").isEmpty();
        }
    }

    @Test
    void aFollowerWithinTheBoundsIsHealthy() {
        Scene scene = scene("ok ok ok");
        scene.unstoredMs.put("b", VoterHealth.TIMELY_MS);
        scene.silentToLeaderMs.put("b", VoterHealth.TIMELY_MS);

        assertThat(health(scene).word()).isEqualTo("ok");
        assertThat(summary(scene).faultTolerance()).isOne();
        assertThat(transfersToB(scene)).hasSize(1);
        assertThat(scene.stop("c")).isEmpty();
    }

    @Test
    void aDegradedDiskVotesButDoesNotGetItsLeadershipBack() {
        Scene scene = scene("ok degraded ok");

        assertThat(health(scene).problems()).containsExactly("b: disk_degraded");
        assertThat(summary(scene).faultTolerance()).isOne();
        assertThat(transfersToB(scene)).isEmpty();
        assertThat(LeaderSpread.decide(scene.state, scene.observed(), NOW, 1))
                .singleElement()
                .hasFieldOrPropertyWithValue("reason", "b has a slow disk");
        assertThat(scene.stop("c")).isEmpty();
    }

    @Test
    void theLeadersOlderReportOfAStoreThatHasJustStartedHoldsAStopButIsNoProblem() {
        Scene scene = scene("ok mute ok");
        scene.upSinceMs.put("b", NOW - 1_000);

        assertThat(health(scene).problems()).isEmpty();
        assertThat(scene.stop("c")).isNotEmpty();
    }

    @ParameterizedTest(name = "{0}: {1} may stop")
    @CsvSource({
        "hung ok ok,        a",
        "full full full,    a b c",
        "full full ok,      a b c",
        "slow slow slow,    a b c",
        "slow slow ok,      a b c",
        "hung hung hung,    a b c",
        "ok link link,      a b c",
        "ok slow hung,      c",
        "ok slow full,      c",
        "ok slow cut,       ''",
        "ok unknown hung,   ''",
        "ok broken broken,  ''",
        "full full down,    c",
        "ok ok ok hung ok,  a b c d e",
        "ok ok ok hung cut, d e",
        // Two of four voters still commit, so their shard has something to lose.
        "ok ok down down,   ''",
        "ok down down down, a b c d",
    })
    void aStopLeavesAMajorityThatIsAsGoodAsThePresentOne(String faults, String permitted) {
        List<String> stopping = names(faults).stream()
                .filter(name -> keepAsking(scene(faults), name).isEmpty())
                .toList();

        assertThat(String.join(" ", stopping)).isEqualTo(permitted);
    }

    @ParameterizedTest
    @ValueSource(strings = {"full full full", "slow slow slow"})
    void sickStoresStopOneAtATimeAndTheirGateHolds(String faults) {
        Scene scene = scene(faults);

        assertThat(scene.gate("c")).isNotEmpty();
        assertThat(keepAsking(scene, "c")).isEmpty();
        assertThat(scene.stop("b")).contains("shard 0: c is stopping");
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({
        "ok hung hung,       'b, c'",
        "ok full full,       'b, c'",
        "ok at-limit dead,   'b, c'",
        "full,               a",
        "ok hung,            b",
        "ok hung hung full,  'b, c, d'",
        "ok broken dead,     ''",
        "ok at-limit ok,     ''",
        "ok link link,       ''",
        "ok ok hung hung,    ''", // two of four voters commit
        "ok down down,       ''", // they reach their leader, though no coordinator
    })
    void aShardThatCannotCommitIsUnavailable(String faults, String stalled) {
        Scene scene = scene(faults);

        Health health = health(scene);

        assertThat(health.word().equals("unavailable")).isEqualTo(!stalled.isEmpty());
        if (!stalled.isEmpty()) {
            assertThat(health.problems())
                    .startsWith("shard 0 cannot commit writes: entries are not stored on " + stalled);
            assertThat(summary(scene).text()).isEqualTo("A shard cannot commit writes.");
        }
    }

    @Test
    void aFreshResponseMustReachBothTheCoordinatorAndTheLeader() {
        Scene scene = scene("ok ok ok");
        scene.silentSinceMs.put("b", NOW - 2_000);
        scene.silentToLeaderMs.put("c", 2_000L);
        ShardRecord shard = scene.state.shards().get(0);

        ShardHealth health = new ShardHealth(scene.state, shard, scene.observed(), NOW);

        assertThat(shard.voters())
                .allMatch(voter -> health.of(voter).isHealthy())
                .map(voter -> health.hasRespondedSince(voter, NOW - 1_000))
                .containsExactly(true, false, false);
    }

    @Test
    void theStatusNamesASickCoordinator() {
        List<CoordinatorInfo> coordinators =
                List.of(new CoordinatorInfo("c-0", "", true), new CoordinatorInfo("c-1", "", false));
        VoterHealth mute = VoterHealth.of(List.of(new MemberProgress(1, true, 4_000, 0)), 1);

        Health health = health(scene("ok ok ok"))
                .withVoters(coordinators, Map.of("c-1", mute), Map.of("c-0", List.of(Alarms.DISK_DEGRADED)));

        assertThat(health.word()).isEqualTo("degraded");
        assertThat(health.problems())
                .containsExactly(
                        "c-0 (coordinator): disk_degraded", "c-1 (coordinator) does not respond to the leader");
    }

    /** In an idle shard, a hanging disk leaves no entry unstored and looks like a slow one. */
    @Test
    void singleSlowSyncsDoNotReleaseAHeldStop() {
        Scene scene = scene("ok ok slow");

        for (int stall = 0; stall < 3; stall++) {
            scene.alarms.put("b", List.of(Alarms.DISK_SLOW));
            assertThat(scene.stop("b")).isNotEmpty();
            assertThat(scene.stopAfter(10_000, "b")).isNotEmpty();
            scene.alarms.remove("b");
            assertThat(scene.stopAfter(1_000, "b")).isNotEmpty();
        }
    }

    @Test
    void aLeaderWaitsIfItsSuccessorDoesNotReachTheThirdVoter() {
        Scene scene = scene("ok ok ok");
        assertThat(scene.stop("a")).isEmpty();
        assertThat(scene.confirmAfter(0, "a")).contains("shard 0: c has sent no new heartbeat");

        scene.leaderIndex = 1;
        scene.unconfirmed.add("c");

        String reason = "shard 0: the replica on c is not confirmed by the leader yet";
        assertThat(scene.confirmAfter(1_000, "a")).containsExactly(reason);
        assertThat(scene.stop("c")).containsExactly("shard 0: a is stopping");
        assertThat(scene.stop("a")).containsExactly(reason);
        assertThat(scene.stop("c")).as("a has returned its permission").isEmpty();
    }

    @Test
    void aDiskThatHadJustFilledUpHoldsTheStopUntilItHasSpace() {
        Scene scene = scene("ok ok ok");
        assertThat(scene.stop("b")).isEmpty();
        assertThat(scene.confirmAfter(0, "b")).isNotEmpty();

        scene.alarms.put("c", List.of(Alarms.DISK_FULL));
        assertThat(scene.confirmAfter(1_000, "b")).containsExactly("shard 0: c has a full disk");

        scene.alarms.clear();
        assertThat(scene.stop("b")).isEmpty();
        assertThat(scene.confirmAfter(0, "b"))
                .as("each permission needs new heartbeats")
                .isNotEmpty();
        assertThat(scene.confirmAfter(1_000, "b")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ok ok ok",
                "ok hung ok",
                "ok slow slow",
                "ok full full",
                "down ok down",
                "ok ok",
                "ok ok ok ok down"
            })
    void aPermissionIsConfirmedIfNothingHasChanged(String faults) {
        Scene scene = scene(faults);
        assertThat(keepAsking(scene, "b")).isEmpty();

        scene.confirmAfter(0, "b");

        assertThat(scene.confirmAfter(1_000, "b")).isEmpty();
    }

    @Test
    void aCoordinatorConfirmsOnlyItsOwnPermission() {
        Scene scene = scene("ok ok ok");

        scene.confirmAfter(0, "b");

        assertThat(scene.confirmAfter(1_000, "b")).singleElement().asString().contains("former leading coordinator");
    }

    @Test
    void aStoreThatHasHandedOverGetsNoLeadershipUntilItsRestart() {
        Scene scene = scene("ok ok ok");
        scene.stop("b");
        scene.confirmAfter(0, "b");
        assertThat(transfersToB(scene)).isEmpty();

        scene.apply(Fixtures.register(id("b"), ""));

        assertThat(LeaderMoves.decide(scene.state, scene.observed(), scene.stops.handedOver(scene.state), NOW, 1))
                .hasSize(1);
    }

    private static List<String> keepAsking(Scene scene, String name) {
        scene.stop(name);
        return scene.stopAfter(StopQuorum.SLOW_FOR_MS, name);
    }

    private static List<String> names(String faults) {
        return List.of("a", "b", "c", "d", "e").subList(0, faults.split(" ", -1).length);
    }

    /** One shard with a voter for each word, and a spare store. */
    private static Scene scene(String faults) {
        List<String> names = names(faults);
        String voters = String.join(" ", names);
        Scene scene = new Scene(placed(withStores(1, names.size(), (voters + " spare").split(" ", -1)), voters));
        scene.evidence = true;
        for (String name : names) {
            switch (faults.split(" ", -1)[names.indexOf(name)]) {
                case "ok" -> {}
                case "hung" -> {
                    scene.alarms.put(name, List.of(Alarms.DISK_SLOW));
                    scene.unstoredMs.put(name, VoterHealth.STALLED_MS);
                }
                case "slow" -> scene.alarms.put(name, List.of(Alarms.DISK_SLOW));
                case "degraded" -> scene.alarms.put(name, List.of(Alarms.DISK_DEGRADED));
                case "full" -> scene.alarms.put(name, List.of(Alarms.DISK_FULL));
                case "no-room" -> scene.alarms.put(name, List.of(Alarms.NO_ROOM_FOR_SNAPSHOT + 0));
                case "broken" -> {
                    scene.damaged.add(name);
                    scene.notRunning.add(name);
                }
                case "at-limit" -> {
                    scene.damaged.add(name);
                    scene.unstoredMs.put(name, 10_000L);
                }
                case "dead" -> {
                    scene.silentSinceMs.put(name, NOW - StoreStop.GONE_MS);
                    scene.silentToLeaderMs.put(name, StoreStop.GONE_MS);
                }
                case "cut" -> scene.cutOff.add(name);
                case "lag" -> scene.lagEntries.put(name, Limits.GATE_LAG_ENTRIES_MAX + 1);
                case "mute" -> scene.silentToLeaderMs.put(name, VoterHealth.TIMELY_MS + 1);
                case "link" -> scene.unstoredMs.put(name, VoterHealth.TIMELY_MS + 1);
                case "unknown" -> scene.unconfirmed.add(name);
                case "down" -> scene.silentSinceMs.put(name, NOW - StoreStop.GONE_MS);
                default -> throw new IllegalArgumentException(faults);
            }
        }
        return scene;
    }

    private static Health health(Scene scene) {
        return Health.of(scene.state, scene.observed(), List.of(), NOW);
    }

    private static ClusterSummary summary(Scene scene) {
        StorePhases phases = new StorePhases(scene.observed(), new Journal(), Map.of(), Map.of(), NOW, NOW);
        return Summaries.of(scene.state, ClusterViews.stores(scene.state, phases), List.of(), health(scene), phases);
    }

    /** Makes b the preferred leader, and returns the transfers that start. */
    private static List<ClusterCommand> transfersToB(Scene scene) {
        ShardRecord shard = scene.state.shards().get(0);
        long replica = shard.on(id("b")).orElseThrow().replica();
        scene.apply(new ClusterCommand.SetPreferredLeader(0, shard.epoch(), replica, "a test", 1));
        return LeaderMoves.decide(scene.state, scene.observed(), scene.stops.handedOver(scene.state), NOW, 1);
    }
}
