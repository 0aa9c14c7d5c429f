package dev.ashlar.backup.restore;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import org.junit.jupiter.api.Test;

import dev.ashlar.backup.file.Checkpoint;
import dev.ashlar.common.backup.BackupHeader;
import dev.ashlar.common.backup.ShardManifest;
import dev.ashlar.common.cluster.SeedState;

import static org.assertj.core.api.Assertions.assertThat;

class SeedPlannerTest {
    private static final CommandLines COMMANDS = new CommandLines(List.of(), "a.backup");
    private static final Request FRESH = new Request(false, false, Optional.empty(), false, COMMANDS);
    private static final Request RESUME = new Request(true, false, Optional.empty(), false, COMMANDS);
    private static final Request JOB = new Request(false, false, Optional.empty(), true, COMMANDS);
    private static final Request ONE_KEYSPACE =
            new Request(true, false, Optional.of(Request.Selection.whole("team", "team")), false, COMMANDS);

    @Test
    void aWaitingClusterIsSeededAndOpensDefaultLast() {
        assertThat(steps(FRESH, cluster(SeedState.WAITING, SeedPlanner.Seeded.NO)))
                .containsExactly(
                        new Step.SendSeed(),
                        new Step.AwaitReplicas(),
                        new Step.Count("default"),
                        new Step.Count("team"),
                        new Step.Open("team"),
                        new Step.Open("default"),
                        new Step.OpenKeys());
    }

    @Test
    void everyOtherUseConvertsTheFile() {
        assertThat(List.of(
                        SeedPlanner.plan(backup(4), ONE_KEYSPACE, cluster(SeedState.WAITING, SeedPlanner.Seeded.NO)),
                        SeedPlanner.plan(backup(3), FRESH, cluster(SeedState.WAITING, SeedPlanner.Seeded.NO)),
                        SeedPlanner.plan(
                                backup(4),
                                FRESH,
                                new SeedPlanner.Cluster(SeedState.WAITING, 2, SeedPlanner.Seeded.NO, Set.of(), 0)),
                        SeedPlanner.plan(
                                backup(4),
                                JOB,
                                new SeedPlanner.Cluster(SeedState.WAITING, 1, SeedPlanner.Seeded.NO, Set.of(), 1)),
                        SeedPlanner.plan(backup(4), FRESH, cluster(SeedState.FORMED, SeedPlanner.Seeded.NO)),
                        SeedPlanner.plan(backup(4), RESUME, cluster(SeedState.FORMED, SeedPlanner.Seeded.FINISHED)),
                        SeedPlanner.plan(backup(4), JOB, cluster(SeedState.UNKNOWN, SeedPlanner.Seeded.NO))))
                .allSatisfy(plan -> assertThat(((Plan.Steps<Step.OfCheckpoint>) plan).steps())
                        .singleElement()
                        .isInstanceOf(Step.Convert.class));
    }

    @Test
    void anInterruptedSeedingOpensOnlyWhatIsStillClosed() {
        SeedPlanner.Cluster interrupted = new SeedPlanner.Cluster(
                SeedState.COPYING, 1, SeedPlanner.Seeded.UNFINISHED, Set.of("default", "of-another-backup"), 0);

        assertThat(steps(RESUME, interrupted))
                .containsExactly(
                        new Step.AwaitReplicas(),
                        new Step.Count("default"),
                        new Step.Open("default"),
                        new Step.OpenKeys())
                .isEqualTo(steps(JOB, interrupted));
        assertThat(List.of(FRESH, ONE_KEYSPACE)).allSatisfy(request -> assertThat(
                        ((Plan.Refusal<Step.OfCheckpoint>) SeedPlanner.plan(backup(4), request, interrupted)).why())
                .contains("`ashlar restore a.backup --resume`"));
    }

    @Test
    void aJobDoesNotRepeatAFinishedSeeding() {
        assertThat(steps(JOB, cluster(SeedState.FORMED, SeedPlanner.Seeded.FINISHED)))
                .isEmpty();
    }

    @Test
    void aRestoreWaitsForAClusterInTransitionAndRefusesALostOne() {
        assertThat(List.of(SeedState.FORMING, SeedState.RECEIVING, SeedState.STAGED))
                .allSatisfy(
                        state -> assertThat(SeedPlanner.plan(backup(4), RESUME, cluster(state, SeedPlanner.Seeded.NO)))
                                .isInstanceOf(Plan.Wait.class));
        assertThat(SeedPlanner.plan(backup(4), RESUME, cluster(SeedState.LOST, SeedPlanner.Seeded.NO)))
                .isEqualTo(new Plan.Refusal<>(SeedStatus.LOST));
    }

    private static List<Step.OfCheckpoint> steps(Request request, SeedPlanner.Cluster cluster) {
        return ((Plan.Steps<Step.OfCheckpoint>) SeedPlanner.plan(backup(4), request, cluster)).steps();
    }

    private static SeedPlanner.Cluster cluster(SeedState state, SeedPlanner.Seeded seeded) {
        return new SeedPlanner.Cluster(state, 1, seeded, Set.of(), 0);
    }

    private static Checkpoint backup(int format) {
        return new Checkpoint(
                new BackupHeader("cluster", 1, "0.6.0", 1),
                List.of(new ShardManifest(
                        0, format, "10.4.2", 9, 5, new TreeMap<>(Map.of("default", 5L, "team", 2L)), "")));
    }
}
