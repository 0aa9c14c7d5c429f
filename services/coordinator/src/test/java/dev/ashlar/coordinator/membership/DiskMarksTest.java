package dev.ashlar.coordinator.membership;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.common.cluster.DiskMark;
import dev.ashlar.common.cluster.HeartbeatRequest;
import dev.ashlar.coordinator.Fixtures;
import dev.ashlar.coordinator.state.ClusterState;

import static dev.ashlar.coordinator.Fixtures.after;
import static dev.ashlar.coordinator.Fixtures.id;
import static dev.ashlar.coordinator.Fixtures.initialized;
import static dev.ashlar.coordinator.Fixtures.register;
import static dev.ashlar.coordinator.Fixtures.withStores;
import static org.assertj.core.api.Assertions.assertThat;

class DiskMarksTest {
    private final ClusterState first = withStores(1, 1, "a");
    private final ClusterState second = after(first, register(id("a"), ""));

    @TempDir
    private Path data;

    @Test
    void heartbeatsThatOvertakeEachOtherLeaveTheHigherPosition() {
        DiskMarks marks = open();
        assertThat(markOf(marks)).containsExactly(0L, 0L);

        report(marks, first, 40);
        report(marks, first, 39);

        assertThat(markOf(marks)).containsExactly(1L, 40L);
    }

    @Test
    void aRecognizedCopyContinuesAtItsOwnPosition() {
        DiskMarks marks = open();
        report(marks, first, 40);
        List<DiskMark> ofAnotherCoordinator = marks.all();

        report(marks, second, 12);
        marks.merge(second, ofAnotherCoordinator);

        assertThat(markOf(marks)).containsExactly(2L, 12L);
    }

    @Test
    void aProcessThatHasNotOpenedItsLogLeavesNoMark() {
        DiskMarks marks = open();
        report(marks, first, 40);

        report(marks, second, 0);

        assertThat(markOf(marks)).containsExactly(1L, 40L);
    }

    @Test
    void marksSurviveARestartWhoseStateIsStillBehind() {
        DiskMarks before = open();
        report(before, second, 40);
        before.save();

        DiskMarks marks = open();
        marks.merge(initialized(1, 1, 1), List.of());
        marks.merge(first, List.of());

        assertThat(markOf(marks)).containsExactly(2L, 40L);
    }

    @Test
    void aCoordinatorThatMissedTheReportsGetsThemFromAnother() {
        DiskMarks leader = open();
        DiskMarks follower = open();
        report(follower, first, 7);
        report(leader, first, 40);

        follower.merge(first, leader.all());

        assertThat(markOf(follower)).containsExactly(1L, 40L);
    }

    @Test
    void theMarkOfAStoreThatHasLeftDoesNotCountWhenItJoinsAgain() {
        DiskMarks marks = open();
        long epoch = first.meta().mapEpoch();

        marks.merge(
                first,
                List.of(
                        new DiskMark(id("a").toString(), 5, 900, epoch - 1),
                        new DiskMark(id("gone").toString(), 1, 900, epoch - 1)));

        assertThat(marks.all()).isEmpty();
    }

    @Test
    void anUnreadableFileIsReplaced() throws IOException {
        Files.writeString(data.resolve("marks.json"), "[{");
        DiskMarks marks = open();

        report(marks, first, 40);
        marks.save();

        assertThat(markOf(open())).containsExactly(1L, 40L);
    }

    private DiskMarks open() {
        return new DiskMarks(data, new ObjectMapper());
    }

    private static List<Long> markOf(DiskMarks marks) {
        DiskMark mark = marks.of(id("a"));
        return List.of(mark.incarnation(), mark.logPosition());
    }

    private static void report(DiskMarks marks, ClusterState state, long logPosition) {
        marks.reported(state, id("a"), at(state, logPosition));
    }

    private static HeartbeatRequest at(ClusterState state, long logPosition) {
        HeartbeatRequest beat = Fixtures.beat(state, id("a"));
        return new HeartbeatRequest(
                beat.name(),
                beat.diskId(),
                beat.incarnation(),
                beat.state(),
                beat.replicas(),
                beat.results(),
                beat.alarms(),
                0,
                0,
                "",
                List.of(),
                List.of(),
                0,
                logPosition,
                null,
                0,
                null,
                null,
                List.of(),
                "",
                "");
    }
}
