package dev.ashlar.coordinator.view;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.StoreId;
import dev.ashlar.common.cluster.Event;
import dev.ashlar.common.cluster.EventKinds;
import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.common.cluster.ReplicaReport;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.common.cluster.StoreLoad;
import dev.ashlar.coordinator.Fixtures;
import dev.ashlar.coordinator.journal.Journal;
import dev.ashlar.coordinator.membership.Observations;
import dev.ashlar.coordinator.membership.Timing;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Presence;

import static dev.ashlar.coordinator.Fixtures.NOW;
import static dev.ashlar.coordinator.Fixtures.id;
import static org.assertj.core.api.Assertions.assertThat;

/** The phase of store-1, as the view of the cluster shows it. */
class StorePhasesTest {
    private static final long WALL = 1_800_000_000_000L;
    private static final StoreId STORE = id("store-1");
    private static final StoreLoad LOAD = new StoreLoad(5, 1, 0, 2, 60, 0, 70);

    private final Journal journal = new Journal();
    private final Map<StoreId, List<String>> waiting = new HashMap<>();
    private ClusterState state =
            Fixtures.placed(Fixtures.withStores(1, 3, "store-0", "store-1", "store-2"), "store-0 store-1 store-2");
    private Observations observations = new Observations(0);

    @Test
    void aPlannedRestartGoesThroughEveryPhase() {
        beat("store-1", "up", "ready", 100, NOW);
        assertThat(shown(NOW)).isEqualTo("serving");

        waiting.put(STORE, List.of("shard 0: no leader"));
        assertThat(shown(NOW)).isEqualTo("waiting_to_stop: shard 0: no leader");

        event(EventKinds.STORE_STOPPING);
        waiting.clear();
        assertThat(shown(NOW)).isEqualTo("stopping");

        event(EventKinds.STORE_STOPPED);
        assertThat(shown(NOW)).isEqualTo("down: planned stop");

        state = Fixtures.after(state, Fixtures.register(STORE, ""));
        event(EventKinds.STORE_REGISTERED);
        assertThat(shown(NOW)).isEqualTo("starting");

        beat("store-1", "up", "starting", 100, NOW);
        assertThat(shown(NOW)).isEqualTo("catching_up");

        beat("store-1", "up", "ready", 100, NOW);
        assertThat(shown(NOW)).isEqualTo("serving");
    }

    @Test
    void aStoreWhosePermissionWasNotConfirmedWaitsAgain() {
        beat("store-1", "up", "ready", 100, NOW);
        event(EventKinds.STORE_STOPPING);

        waiting.put(STORE, List.of("shard 0: no leader"));

        assertThat(shown(NOW)).isEqualTo("waiting_to_stop: shard 0: no leader");
    }

    @Test
    void aSilentStoreIsDownBeforeTheCoordinatorsAgreeOnIt() {
        beat("store-1", "up", "ready", 100, NOW);
        long later = NOW + Timing.FRESH_MS + 1;

        assertThat(info(NOW).load()).isEqualTo(LOAD);
        assertThat(shown(later)).startsWith("down: no stop was announced");
        assertThat(info(later).state()).isEqualTo("up");
        assertThat(info(later).load()).isEqualTo(StoreLoad.UNKNOWN);
        assertThat(new Health("ok", List.of())
                        .with(List.of(info(later)), List.of())
                        .word())
                .isEqualTo("degraded");
    }

    @Test
    void aStoreOfTheLastReleaseStopsAsPlannedWithoutALastReport() {
        beat("store-1", "up", "ready", 100, NOW);
        event(EventKinds.STORE_STOPPING);

        assertThat(shown(NOW + Timing.FRESH_MS + 1)).isEqualTo("down: planned stop");
    }

    @Test
    void aNewLeaderKnowsOnlyWhatTheJournalSays() {
        observations = new Observations(NOW);
        assertThat(shown(NOW)).isEqualTo("unknown");
        assertThat(shown(NOW + Timing.FRESH_MS)).isEqualTo("down");

        event(EventKinds.STORE_STOPPED);
        assertThat(shown(NOW)).isEqualTo("down: planned stop");
    }

    @Test
    void aStoreThatOnlyRegistersIsNotStartingForEver() {
        event(EventKinds.STORE_REGISTERED);
        state = Fixtures.after(state, new ClusterCommand.SetPresence(STORE, 1, Presence.DOWN, "", WALL));

        assertThat(shown(NOW)).isEqualTo("down");
    }

    @Test
    void lagIsMeasuredWhenTheReportArrives() {
        beat("store-1", "up", "ready", 100, NOW - 900);
        beat("store-0", "up", "ready", 50_100, NOW - 100);
        assertThat(shown(NOW)).as("the leader's report is merely newer").isEqualTo("serving");

        beat("store-1", "up", "ready", 100, NOW);
        assertThat(shown(NOW)).isEqualTo("catching_up");
        assertThat(info(NOW).lagEntries()).isEqualTo(50_000);
    }

    @Test
    void theReasonForAWaitAgreesWithTheStoreThatItNames() {
        beat("store-1", "up", "ready", 100, NOW);
        waiting.put(STORE, List.of("shard 0: store-2 is stopping"));
        assertThat(shown(NOW)).endsWith("shard 0: store-2 is down");

        waiting.put(STORE, List.of("shard 0: store-2 is starting"));
        beat("store-2", "up", "ready", 100, NOW);
        assertThat(shown(NOW)).endsWith("shard 0: store-2 has just become ready");
    }

    @Test
    void allHaveStoppedOnlyWhenEachHasAnnouncedIt() {
        StorePhases phases = new StorePhases(observations.snapshot(), journal, waiting, Map.of(), NOW, WALL);
        assertThat(phases.allStopped(List.of())).isFalse();

        event(EventKinds.STORE_STOPPED, id("store-0"));
        event(EventKinds.STORE_STOPPED, id("store-2"));
        assertThat(phases.allStopped(state.stores().values()))
                .as("store-1 is silent")
                .isFalse();

        event(EventKinds.STORE_STOPPED);
        assertThat(phases.allStopped(state.stores().values())).isTrue();

        event(EventKinds.STORE_REGISTERED);
        assertThat(phases.allStopped(state.stores().values())).isFalse();
    }

    private void event(String kind) {
        event(kind, STORE);
    }

    private void event(String kind, StoreId store) {
        journal.append(List.of(new Event(journal.newestId() + 1, WALL, kind, store.toString(), "")));
    }

    private void beat(String name, String word, String readiness, long applied, long atMs) {
        StoreId id = id(name);
        var shard = state.shards().get(0);
        long leader = shard.on(id("store-0")).orElseThrow().replica();
        ReplicaReport report = Fixtures.report(shard, shard.on(id).orElseThrow(), leader, 5, applied);
        long incarnation = state.store(id).orElseThrow().incarnation();
        observations.onHeartbeat(
                state,
                id,
                new HeartbeatRequest(
                        name,
                        id.diskId(),
                        incarnation,
                        word,
                        List.of(report),
                        List.of(),
                        List.of(),
                        0,
                        0,
                        readiness,
                        List.of(),
                        List.of(),
                        0,
                        0,
                        LOAD,
                        0,
                        null,
                        null,
                        List.of(),
                        "",
                        ""),
                atMs);
    }

    private StoreInfo info(long nowMs) {
        return ClusterViews.stores(
                        state,
                        new StorePhases(
                                observations.snapshot(), journal, waiting, observations.lagEntries(), nowMs, WALL))
                .get(1);
    }

    private String shown(long nowMs) {
        StoreInfo store = info(nowMs);
        return store.phase() + (store.phaseReason().isEmpty() ? "" : ": " + store.phaseReason());
    }
}
