package dev.ashlar.coordinator.view;

import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.cluster.Event;
import dev.ashlar.common.cluster.ShardInfo;
import dev.ashlar.common.cluster.StoreInfo;
import dev.ashlar.common.cluster.StoreLoad;
import dev.ashlar.common.cluster.Timeline;
import dev.ashlar.common.cluster.Timeline.PhaseChange;
import dev.ashlar.common.cluster.Timeline.Sample;
import dev.ashlar.coordinator.journal.Journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

class TimelineRecorderTest {
    private static final long START = 1_800_000_000_000L;

    private final Journal journal = new Journal();
    private final TimelineRecorder recorder = new TimelineRecorder();

    @Test
    void ratesAndFailuresComeFromTheTotals() {
        for (int second = 0; second < 15; second++) {
            ClusterView view = view(
                    1, "serving", "1", 1, new StoreLoad(7, 0, 0, second, 1 + 100L * second, second < 7 ? 0 : 3, 0));
            recorder.record(view, at(second));
        }

        assertThat(recorder.timeline(journal).samples().subList(1, 3))
                .containsExactly(new Sample(at(5), 100, 3, 9, 0, 0), new Sample(at(10), 100, 0, 14, 0, 0));
    }

    @Test
    void aStoreOfTheLastReleaseCountsWithItsRates() {
        for (int second = 0; second < 10; second++) {
            recorder.record(view(1, "serving", "1", 1, new StoreLoad(30, 10, 2, 5, 0, 0, 0)), at(second));
        }

        assertThat(recorder.timeline(journal).samples().getLast()).isEqualTo(new Sample(at(5), 40, 10, 5, 0, 0));
    }

    @Test
    void aRolloutShowsAsPhasesARestartAndANewLeader() {
        recorder.record(view(1, "serving", "1", 1), at(0));
        recorder.record(view(1, "unknown", "1", 1), at(1));
        recorder.record(view(1, "down", "1", 2), at(2));
        recorder.record(view(2, "serving", "2", 2), at(6));
        recorder.record(view(2, "serving", "2", 2), at(7));

        Timeline timeline = recorder.timeline(journal);
        assertThat(timeline.changes())
                .extracting(PhaseChange::phase, PhaseChange::version)
                .containsExactly(tuple("serving", "1"), tuple("down", "1"), tuple("serving", "2"));
        assertThat(timeline.changes()).extracting(PhaseChange::planned).containsExactly(false, true, false);
        assertThat(timeline.samples())
                .extracting(Sample::restarts, Sample::leaderChanges)
                .containsExactly(tuple(0, 1), tuple(1, 0));
    }

    @Test
    void aFollowerContinuesTheLeadersTimeline() {
        ClusterView before = view(1, "serving", "1", 1);
        recorder.record(before, at(0));
        recorder.record(before, at(6));
        TimelineRecorder follower = new TimelineRecorder();

        follower.adopt(before.with(recorder.timeline(journal)));
        follower.adopt(before);
        assertThat(follower.timeline(journal)).isEqualTo(recorder.timeline(journal));

        follower.record(view(2, "serving", "2", 2), at(21));
        assertThat(follower.timeline(journal).samples())
                .extracting(Sample::atMs, Sample::restarts, Sample::leaderChanges)
                .containsExactly(tuple(at(0), 0, 0), tuple(at(5), 0, 0), tuple(at(20), 1, 1));
    }

    @Test
    void aTimeWithoutViewsIsUnknownUntilTheStoreIsHeardOrStaysSilent() {
        assertThat(recorder.record(view(1, "serving", "1", 1), at(0))).isZero();
        assertThat(recorder.record(view(1, "vanished", "1", 1), at(25))).isEqualTo(25_000);
        recorder.record(view(1, "serving", "1", 1), at(27));
        for (int second = 50; second <= 60; second++) {
            recorder.record(view(1, "vanished", "1", 1), at(second));
        }

        assertThat(recorder.timeline(journal).changes())
                .extracting(PhaseChange::atMs, PhaseChange::phase)
                .containsExactly(
                        tuple(at(0), "serving"),
                        tuple(at(0), "unknown"),
                        tuple(at(27), "serving"),
                        tuple(at(27), "unknown"),
                        tuple(at(60), "down"));
    }

    @Test
    void onlyTheLastQuarterOfAnHourIsKeptAndHowEachLaneBegins() {
        journal.append(List.of(
                new Event(1, at(0), "store_down", "a", ""),
                new Event(2, at(990), "leader_moved", "a", ""),
                new Event(3, at(995), "store_crashed", "a", "")));
        for (int second = 0; second <= 1_000; second++) {
            recorder.record(view(1, second < 10 ? "starting" : "serving", "1", 1), at(second));
        }

        Timeline timeline = recorder.timeline(journal);
        assertThat(timeline.samples())
                .hasSize(181)
                .first()
                .extracting(Sample::atMs)
                .isEqualTo(at(100));
        assertThat(timeline.changes()).containsExactly(new PhaseChange(at(10), "store-0", "serving", "1", false));
        assertThat(timeline.events()).extracting(Event::id).containsExactly(3L);
    }

    @Test
    void aFlappingProcessAndAClockThatStandsStillFillNoMemory() {
        for (int i = 0; i < TimelineRecorder.CHANGES_MAX + 50; i++) {
            recorder.record(view(1, i % 2 == 0 ? "down" : "serving", "1", 1), at(-i));
        }

        assertThat(recorder.timeline(journal).changes()).hasSize(TimelineRecorder.CHANGES_MAX + 1);
        assertThat(recorder.timeline(journal).samples()).hasSize(1);
    }

    private static long at(int second) {
        return START + second * 1_000L;
    }

    private static ClusterView view(long incarnation, String phase, String version, int term) {
        return view(incarnation, phase, version, term, StoreLoad.UNKNOWN);
    }

    private static ClusterView view(long incarnation, String phase, String version, int term, StoreLoad load) {
        StoreInfo store = new StoreInfo(
                "store-0",
                "00",
                "",
                "up",
                incarnation,
                "",
                "",
                version,
                0,
                1,
                1,
                0,
                List.of(),
                load,
                phase.equals("vanished") ? "down" : phase,
                phase.equals("down") ? "planned stop" : "",
                0,
                0);
        return new ClusterView(
                "c",
                "coordinator-0",
                true,
                1,
                List.of(new ShardInfo(0, 1, List.of(), 1, 1, term, 0, null)),
                List.of(store),
                List.of(),
                "ok",
                List.of(),
                false,
                Timeline.NONE);
    }
}
