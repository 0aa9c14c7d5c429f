package dev.ashlar.coordinator.view;

import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.ClusterSummary;
import dev.ashlar.common.cluster.CoordinatorInfo;
import dev.ashlar.common.cluster.Event;
import dev.ashlar.common.cluster.EventKinds;
import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.common.cluster.Phase;
import dev.ashlar.common.cluster.ReplicaReport;
import dev.ashlar.common.cluster.RolloutTarget;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.coordinator.Fixtures;
import dev.ashlar.coordinator.journal.Journal;
import dev.ashlar.coordinator.membership.Observations;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Intent;
import dev.ashlar.coordinator.state.ShardRecord;

import static dev.ashlar.coordinator.Fixtures.NOW;
import static dev.ashlar.coordinator.Fixtures.id;
import static org.assertj.core.api.Assertions.assertThat;

/** The summary of three stores, from their heartbeats and the journal. store-0 leads. */
class SummariesTest {
    private static final long WALL = 1_800_000_000_000L;

    private final Journal journal = new Journal();
    private final Observations observations = new Observations(0);
    private ClusterState state =
            Fixtures.placed(Fixtures.withStores(1, 3, "store-0", "store-1", "store-2"), "store-0 store-1 store-2");
    private List<CoordinatorInfo> coordinators = List.of();
    private RolloutTarget target;

    @BeforeEach
    void allServe() {
        for (String store : List.of("store-0", "store-1", "store-2")) {
            start(store, "1.1.0");
            beat(store, "ready");
        }
    }

    @Test
    void aPartitionedRolloutIsProgressAndThenAPause() {
        assertThat(summary(0)).isEqualTo(new ClusterSummary("Tolerates one store failure.", false, 1));

        target = new RolloutTarget(7, "1.2.0", 3, 2, 0, true);
        beat("store-2", "ready");
        event(EventKinds.STORE_STOPPED, "store-2");
        assertThat(summary(0))
                .isEqualTo(new ClusterSummary(
                        "Rolling out 1.2.0: 0 of 3 stores. store-2 is restarting. Another failure loses the quorum.",
                        true,
                        0));

        start("store-2", "1.2.0");
        assertThat(summary(0).progressing()).isTrue();
        beat("store-2", "starting");
        assertThat(summary(0).progressing()).isTrue();

        beat("store-2", "ready");
        assertThat(summary(0))
                .isEqualTo(new ClusterSummary(
                        "Rolling out 1.2.0: 1 of 3 stores, paused at partition 2. Tolerates one store failure.",
                        false,
                        1));

        target = new RolloutTarget(8, "1.1.0", 3, 0, 2, false);
        beat("store-1", "ready");
        assertThat(summary(0).text())
                .as("the newest reading is a rollback")
                .startsWith("Rolling out 1.1.0: 2 of 3 stores. ");
    }

    @Test
    void aFinishedRolloutIsNotMentionedEvenIfTheImageWasTaggedAgain() {
        target = new RolloutTarget(7, "stable", 3, 0, 3, false);
        beat("store-2", "ready");

        assertThat(summary(0).text()).isEqualTo("Tolerates one store failure.");
    }

    @Test
    void withoutKubernetesTheVersionsAreCounted() {
        start("store-2", "1.2.0");
        beat("store-2", "ready");

        assertThat(summary(0).text()).isEqualTo("Stores: 2 on 1.1.0, 1 on 1.2.0. Tolerates one store failure.");
    }

    @Test
    void aRestartIsProgressUntilItIsOverdue() {
        event(EventKinds.STORE_STOPPED, "store-2");

        assertThat(summary(PlannedRestarts.OVERDUE_MS - 1).progressing()).isTrue();
        assertThat(summary(PlannedRestarts.OVERDUE_MS))
                .isEqualTo(new ClusterSummary(
                        "store-2 is overdue after a planned stop. Another failure loses the quorum.", false, 0));
    }

    @Test
    void aStopThatHangsBecomesOverdue() {
        event(EventKinds.STORE_STOPPING, "store-2");

        assertThat(summary(PlannedRestarts.OVERDUE_MS - 1).progressing()).isTrue();
        assertThat(summary(PlannedRestarts.OVERDUE_MS))
                .isEqualTo(new ClusterSummary(
                        "store-2 is overdue after a planned stop. Another failure loses the quorum.", false, 0));
    }

    @Test
    void aStoreThatIsScaledInIsLeaving() {
        start("store-3", "1.1.0");
        state = Fixtures.after(state, new ClusterCommand.SetIntent(id("store-2"), Intent.DECOMMISSION, "", WALL, true));
        assertThat(summary(0).text()).startsWith("store-2 is leaving.");

        target = new RolloutTarget(7, "1.1.0", 3, 0, 3, false);
        beat("store-0", "ready");
        event(EventKinds.STORE_STOPPED, "store-3");
        assertThat(summary(0).text()).startsWith("store-2, store-3 are leaving.");
    }

    @Test
    void aCrashAfterAPlannedStopIsNoProgress() {
        event(EventKinds.STORE_STOPPED, "store-2");
        start("store-2", "1.1.0");
        event(EventKinds.STORE_CRASHED, "store-2");
        beat("store-2", "starting");

        assertThat(summary(0)).isEqualTo(new ClusterSummary("Another failure loses the quorum.", false, 0));
    }

    @Test
    void theStopOfAMajorityIsAnOutageAtOnce() {
        event(EventKinds.STORE_STOPPED, "store-1");
        event(EventKinds.STORE_STOPPED, "store-2");

        assertThat(summary(0).progressing()).isFalse();
        assertThat(summary(0).text()).endsWith("A shard cannot commit writes.");
    }

    @Test
    void aNewLeadingCoordinatorThatHasHeardOfNoLeaderDoesNotKnowTheHealth() {
        assertThat(Health.of(state, Observed.nothing(NOW), List.of(), NOW).word())
                .isEqualTo("unknown");
    }

    @Test
    void aRestartHidesNoOtherProblem() {
        beat("store-1", "ready", "disk_full");
        assertThat(summary(0).faultTolerance()).isZero();

        event(EventKinds.STORE_STOPPED, "store-2");
        assertThat(summary(0).progressing()).isFalse();
    }

    @Test
    void aCoordinatorsRestartIsProgressOnlyIfItWasPlanned() {
        journal.append(List.of(new Event(journal.newestId() + 1, WALL, EventKinds.COORDINATOR_STOPPING, "c-1", "")));
        coordinators = List.of(new CoordinatorInfo("c-1", "", false, false, "", 1, "down", Phase.PLANNED_STOP));
        assertThat(summary(0))
                .isEqualTo(new ClusterSummary("c-1 is restarting. Tolerates one store failure.", true, 1));

        coordinators = List.of(new CoordinatorInfo("c-1", "", false, false, "", 1, "down", ""));
        assertThat(summary(0).progressing()).isFalse();
    }

    private void start(String store, String version) {
        state = Fixtures.after(state, new ClusterCommand.RegisterStore(id(store), "", "a:1", "a:2", version, 4, WALL));
        event(EventKinds.STORE_REGISTERED, store);
    }

    private void event(String kind, String store) {
        journal.append(
                List.of(new Event(journal.newestId() + 1, WALL, kind, id(store).toString(), "")));
    }

    private void beat(String name, String readiness, String... alarms) {
        StoreId id = id(name);
        ShardRecord shard = state.shards().get(0);
        long leader = shard.on(id("store-0")).orElseThrow().replica();
        ReplicaReport report = Fixtures.report(shard, shard.on(id).orElseThrow(), leader, 5, 100);
        long incarnation = state.store(id).orElseThrow().incarnation();
        observations.onHeartbeat(
                state,
                id,
                new HeartbeatRequest(
                        name,
                        id.diskId(),
                        incarnation,
                        "up",
                        List.of(report),
                        List.of(),
                        List.of(alarms),
                        0,
                        0,
                        readiness,
                        List.of(),
                        List.of(),
                        0,
                        0,
                        null,
                        0,
                        target,
                        null,
                        List.of(),
                        "",
                        ""),
                NOW);
    }

    private ClusterSummary summary(long msAfterEvents) {
        Observed observed = observations.snapshot();
        StorePhases phases = new StorePhases(observed, journal, Map.of(), Map.of(), NOW, WALL + msAfterEvents);
        List<StoreInfo> stores = ClusterViews.stores(state, phases);
        Health health = Health.of(state, observed, List.of(), NOW)
                .withStopped(state, phases)
                .with(stores, coordinators);
        return Summaries.of(state, stores, coordinators, health, phases);
    }
}
