package dev.ashlar.coordinator.control;

import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.cluster.Event;
import dev.ashlar.common.cluster.ShardFormat;
import dev.ashlar.coordinator.Fixtures;
import dev.ashlar.coordinator.journal.Journal;
import dev.ashlar.coordinator.membership.LeaderSeen;
import dev.ashlar.coordinator.membership.Observed;
import dev.ashlar.coordinator.state.ClusterCommand;
import dev.ashlar.coordinator.state.ClusterState;
import dev.ashlar.coordinator.state.Presence;

import static org.assertj.core.api.Assertions.assertThat;

class OutagesTest {
    private final Journal journal = new Journal();
    private ClusterState state = Fixtures.placed(Fixtures.withStores(1, 3, "a", "b", "c"), "a b c");

    @Test
    void anOutageHasOneEventForItsBeginningAndOneForItsEnd() {
        assertThat(events(leaderHeardAt(0), 9_000)).isEmpty();

        assertThat(events(leaderHeardAt(0), 10_000))
                .containsExactly("shard_leader_lost: no store has reported a leader for 10 s; the last one was a");
        assertThat(events(leaderHeardAt(0), 11_000)).isEmpty();

        assertThat(events(leaderHeardAt(20_000), 20_000))
                .containsExactly("shard_serves: a leads, 10 s after the event shard_leader_lost");
        assertThat(events(leaderHeardAt(20_000), 21_000)).isEmpty();
    }

    @Test
    void aCoordinatorThatNeverHeardOfALeaderTellsAnOutageFromANewShard() {
        assertThat(events(Observed.nothing(0), 60_000)).isEmpty();

        long incarnation = state.store(Fixtures.id("b")).orElseThrow().incarnation();
        state = Fixtures.after(
                state, new ClusterCommand.SetPresence(Fixtures.id("b"), incarnation, Presence.DOWN, "", 0));
        assertThat(events(Observed.nothing(0), 1_000)).isEmpty();
        assertThat(events(Observed.nothing(0), 60_000))
                .containsExactly(
                        "shard_leader_lost: no store has reported a leader since this coordinator began to lead");
    }

    private Observed leaderHeardAt(long heardMs) {
        long replica = state.shards().get(0).on(Fixtures.id("a")).orElseThrow().replica();
        LeaderSeen leader = new LeaderSeen(replica, 1, 0, heardMs, 0, 0, ShardFormat.UNKNOWN);
        return new Observed(0, Map.of(), Map.of(0, leader), Map.of(), Map.of(), Map.of(), Map.of(), Map.of(), Map.of());
    }

    /** Decides, and adds the events to the journal. */
    private List<String> events(Observed observed, long nowMs) {
        List<Event> events = Outages.decide(state, observed, journal, nowMs, nowMs).stream()
                .map(ClusterCommand.RecordEvent.class::cast)
                .map(event -> new Event(journal.newestId() + 1, nowMs, event.kind(), event.subject(), event.reason()))
                .toList();
        journal.append(events);
        return events.stream()
                .map(event -> event.kind() + ": " + event.reason())
                .toList();
    }
}
