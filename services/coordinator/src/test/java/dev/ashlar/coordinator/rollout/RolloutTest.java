package dev.ashlar.coordinator.rollout;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.coordinator.rollout.RolloutStatus.Phase;
import dev.ashlar.coordinator.rollout.verdict.Baseline;

import static org.assertj.core.api.Assertions.assertThat;

class RolloutTest {
    private static final int PAST_TIMEOUT = 700;

    private final ModelSet set = new ModelSet();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            good      | COMPLETE | store-2 good, FOLLOWER, LEADER, store-1 good, ANY_ROLE, store-0 good
            crash     | REJECTED | store-2 crash, store-2 old
            wrong     | REJECTED | store-2 wrong, FOLLOWER, store-2 old
            leader    | REJECTED | store-2 leader, FOLLOWER, LEADER, store-2 old
            forbidden | REJECTED | store-2 old
            """)
    void pushedRevision(String revision, Phase end, String history) {
        release(revision);

        assertThat(String.join(", ", set.history)).isEqualTo(history);
        assertThat(set.status().phase()).isEqualTo(end);
        assertThat(set.partition).isEqualTo(Plan.RESTING_PARTITION);
    }

    @Test
    void podThatIsMissingWithoutARefusalGetsTheWholeTimeout() {
        set.refusal = "";
        set.push("forbidden");
        set.runUntil("creating store-2");

        set.run(40);

        assertThat(set.status().step().text()).isEqualTo("creating store-2");

        set.run(PAST_TIMEOUT);

        assertThat(set.status().sentence("2"))
                .endsWith("taken back: Kubernetes has not created store-2; see the events of the StatefulSet");
    }

    @Test
    void podThatAdmissionRefusesIsBackWithinAMinute() {
        set.refusal = "too much memory";
        set.push("forbidden");
        set.runUntil("creating store-2");

        set.run(40);

        assertThat(set.status().sentence("2"))
                .isEqualTo(
                        "Rollout of 2 is rejected, taken back: the API server refuses to create store-2: too much memory");
        assertThat(set.revisions()).containsExactly("old", "old", "old");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            good      | 5  | COMPLETE | store-2 good, FOLLOWER, LEADER, store-1 good, ANY_ROLE, store-0 good
            good      | 17 | COMPLETE | store-2 good, FOLLOWER, LEADER, store-1 good, ANY_ROLE, store-0 good
            wrong     | 5  | REJECTED | store-2 wrong, FOLLOWER, store-2 old
            forbidden | 17 | REJECTED | store-2 old
            """)
    void periodicSyncsRestartNoPodTwice(String revision, int everyTurns, Phase end, String history) {
        set.stopTurns = 20;
        set.refusal = "too much memory";

        for (int turn = 0; turn < PAST_TIMEOUT; turn += everyTurns) {
            set.push(revision);
            set.run(everyTurns);
        }

        assertThat(String.join(", ", set.history)).isEqualTo(history);
        assertThat(set.status().phase()).isEqualTo(end);
    }

    @Test
    void syncJustBeforeTheSuccessorIsCreatedRepeatsTheReplacement() {
        set.push("good");
        set.runUntil("stopping store-2");
        set.run(1);

        release("good");

        assertThat(set.history).startsWith("store-2 old", "store-2 good");
        assertThat(set.status().phase()).isEqualTo(Phase.COMPLETE);
    }

    /** The new StatefulSet creates all pods from its template, as after a forced sync. */
    @Test
    void setThatWasReplacedWithItsPodsCompletes() {
        set.recreate("good", true);
        set.pods.clear();

        set.run(10);

        assertThat(set.status().phase()).isEqualTo(Phase.COMPLETE);
        assertThat(set.status().history().isCurrentProven()).isTrue();
    }

    @Test
    void firstUpdatedVoterLeadsIfTheCanaryHasNoReplica() {
        set.voters = Set.of("store-0", "store-1");

        release("leader");

        assertThat(String.join(", ", set.history))
                .isEqualTo("store-2 leader, ANY_ROLE, store-1 leader, FOLLOWER, LEADER, store-1 old, store-2 old");
    }

    @ParameterizedTest
    @CsvSource({"coordinators", "voter", "rollout-soak", "LAG_MAX"})
    void obstacleHoldsTheFirstPod(String cause) {
        switch (cause) {
            case "coordinators" -> set.obstacle = "the coordinators are rolling";
            case "voter" -> set.unhealthy = Map.of("store-0", "the voter has a slow disk");
            case "rollout-soak" -> set.set("soak", "soon");
            default -> set.set("thresholds", "LAG_MAX=0");
        }

        release("good");

        assertThat(set.history).isEmpty();
        assertThat(set.status().sentence("good")).contains("is held", cause);
    }

    @Test
    void missingEvidenceHoldsUntilItArrives() {
        set.evidenceIsMissing = true;
        release("good");
        for (int i = 0; i < 5; i++) {
            set.run(1);
            assertThat(set.status().sentence("good")).contains("is held", "no metrics");
        }
        assertThat(set.history).containsExactly("store-2 good");

        set.evidenceIsMissing = false;
        set.run(50);

        assertThat(set.current).isEqualTo("good");
    }

    @Test
    void retryDuringTheTakeBackJudgesOneNewCanary() {
        set.push("crash");
        set.runUntil("taking back");

        set.set("retry", "1");
        set.run(PAST_TIMEOUT);

        assertThat(set.history).containsExactly("store-2 crash", "store-2 old", "store-2 crash", "store-2 old");
    }

    @Test
    void badSettingDoesNotLiftARejection() {
        release("crash");

        set.set("retry", "yes");
        set.run(5);
        set.set("retry", "0");
        set.run(50);

        assertThat(set.history).containsExactly("store-2 crash", "store-2 old");
    }

    @Test
    void skipRepairsASickClusterAndAppliesToOneRevision() {
        List.of(0, 1, 2).forEach(i -> set.state(i, "CrashLoopBackOff"));
        set.set("skip", "2");
        release("fix");
        assertThat(set.revisions()).containsOnly("fix");

        release("wrong");
        set.set("skip", "1");
        release("wrong again");

        assertThat(set.revisions()).containsOnly("fix");
    }

    @ParameterizedTest
    @CsvSource({"good, good", "crash, stopped"})
    void stoppedClusterStartsWhatGitSaysUnlessThatIsRejected(String revision, String runs) {
        release(revision);

        set.pods.clear();
        set.current = "stopped";
        set.run(50);

        assertThat(set.revisions()).containsExactly(runs, runs, runs);
    }

    @Test
    void revisionThatOnceWasSkippedIsJudgedAfterAnotherEnvironment() {
        set.set("skip", "1");
        release("wrong");
        set.pods.clear();
        set.current = "of another environment";

        set.run(50);

        assertThat(set.status().phase()).isEqualTo(Phase.REJECTED);
    }

    @Test
    void holdAfterTheFirstSoakReturnsTheLeadershipToAnOldPod() {
        set.push("good");
        set.runUntil("stopping store-1");

        set.evidenceIsMissing = true;
        set.runUntil("repeating the soak");
        set.run(1);

        assertThat(set.verdicts.keySet()).flatMap(Trial::leaders).containsExactly("store-0");
    }

    @Test
    void canaryThatHangsWhileTheNextPodStopsIsRejectedAtOnce() {
        set.push("good");
        set.runUntil("stopping store-1");

        set.state(2, "unready");
        set.coordinator();

        assertThat(set.status().sentence("good")).contains("is rejected", "store-2 has lost its readiness");
    }

    @ParameterizedTest
    @CsvSource({"store-1, old", "store-0, wrong"})
    void takeBackWaitsOnlyForPodsThatVote(String voter, String canaryRuns) {
        set.voters = Set.of(voter, "store-2");
        set.push("wrong");
        set.runUntil("judging 1 of 3 stores as follower");
        set.run(1);

        set.state(0, "CrashLoopBackOff");
        set.run(20);

        assertThat(set.status().phase()).isEqualTo(Phase.REJECTED);
        assertThat(set.revisions()).endsWith(canaryRuns);
    }

    @Test
    void canaryThatIsAlwaysEvictedIsRejected() {
        set.push("good");

        for (int i = 0; i < 8; i++) {
            set.runUntil("judging 1 of 3 stores as follower");
            set.pods.remove(2);
            set.run(1);
        }
        set.run(50);

        assertThat(set.status().sentence("good")).contains("is rejected", "evicted");
    }

    @ParameterizedTest
    @CsvSource({"wrong, true, REJECTED", "wrong, false, HELD", "good, true, HELD", "good, false, HELD"})
    void recreatedSetWithAnotherTemplateReplacesNoPod(String template, boolean hasRecord, Phase phase) {
        set.set("skip", "1");
        set.run(1);
        release("wrong");

        set.recreate(template, hasRecord);
        set.run(PAST_TIMEOUT);

        assertThat(set.history).isEmpty();
        assertThat(set.status().phase()).isEqualTo(phase);
        assertThat(set.status().message()).contains("A deleted pod returns with that template");
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void recreatedSetReturnsToTheLastGoodRevisionAndJudgesNoOther(boolean hasRecord) {
        set.recreate("crash", hasRecord);
        set.run(1);
        set.pods.remove(0);

        release("good");
        assertThat(set.revisions()).containsExactly("crash", "old", "old");
        release("old");

        assertThat(set.history).containsExactly("store-0 crash", "store-0 old");
        assertThat(set.status().phase()).isEqualTo(Phase.COMPLETE);
    }

    @Test
    void setThatWasDeletedWithItsPodsReturnsToTheRecordedRevision() {
        set.pods.clear();
        set.recreate("crash", true);
        set.run(10);

        release("old");

        assertThat(set.revisions()).containsOnly("old");
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void recreatedSetWithTheRunningTemplateTakesACanaryBack(boolean hasRecord) {
        set.push("good");
        set.runUntil("judging 1 of 3 stores as follower");

        set.recreate("old", hasRecord);
        set.run(20);

        assertThat(set.history).containsExactly("store-2 old");
    }

    @Test
    void skipRollsOutTheTemplateOfARecreatedSet() {
        set.recreate("good", false);
        set.run(1);

        set.set("skip", "1");
        set.run(50);

        assertThat(set.revisions()).containsOnly("good");
        assertThat(set.status().phase()).isEqualTo(Phase.COMPLETE);
    }

    @ParameterizedTest
    @CsvSource({"old, store-2, COMPLETE", "old, store-1, COMPLETE", "good, store-2, HELD"})
    void failingPodsHoldEveryRevisionButThePreviousOne(String revision, String voter, Phase end) {
        set.voters = Set.of("store-0", voter);
        set.set("skip", "1");
        release("wrong");

        release(revision);

        assertThat(set.status().phase()).isEqualTo(end);
    }

    @ParameterizedTest
    @CsvSource({"old, store-2, COMPLETE", "old, store-1, COMPLETE", "good, store-2, REJECTED"})
    void failingLeaderDoesNotRejectThePreviousRevision(String revision, String voter, Phase end) {
        set.voters = Set.of("store-0", voter);
        set.set("skip", "1");
        release("leader");

        release(revision);

        assertThat(set.status().phase()).isEqualTo(end);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            old   | 2     | false | COMPLETE | store-2 old, FOLLOWER, LEADER, store-1 old, ANY_ROLE, store-0 old
            old   | 0 1 2 | false | COMPLETE | store-0 old, store-2 old, store-1 old
            old   | 0 1   | false | COMPLETE | store-0 old, store-2 old, store-1 old
            old   | 0     | false | HELD     | ''
            old   | 1 2   | true  | HELD     | ''
            other | 0 1 2 | false | HELD     | ''
            """)
    void podsThatAreDownTakeThePreviousRevisionIfThatCostsNoQuorum(
            String revision, String down, boolean nodesAreLost, Phase end, String history) {
        release("good");
        set.history.clear();
        Stream.of(down.split(" ")).map(Integer::valueOf).forEach(ordinal -> {
            set.state(ordinal, "CrashLoopBackOff");
            if (nodesAreLost) {
                set.uidsOnLostNodes.add(set.pods.get(ordinal).uid());
            }
        });

        release(revision);

        assertThat(String.join(", ", set.history)).isEqualTo(history);
        assertThat(set.status().phase()).isEqualTo(end);
    }

    @Test
    void podsThatAreOnlyStartingDoNotEndTheJudgingOfAReturn() {
        release("good");
        set.history.clear();
        set.state(0, "starting");
        set.state(1, "starting");

        release("old");

        assertThat(set.history).isEmpty();
        assertThat(set.status().phase()).isEqualTo(Phase.HELD);
    }

    @Test
    void fixOfADownCanaryWaitsForTheBaseline() {
        set.pruned = "old";
        release("crash");
        set.baseline = Optional.empty();

        release("good");

        assertThat(set.revisions()).containsOnly("old");
        assertThat(set.status().message()).startsWith("measuring");
    }

    @Test
    void rejectedCanaryThatIsStillDownTakesTheFix() {
        set.pruned = "old";
        release("crash");
        String message = set.status().message();

        release("good");

        assertThat(String.join(", ", set.history))
                .startsWith("store-2 crash, store-2 old, store-2 good, FOLLOWER, LEADER, store-1 good");
        assertThat(message)
                .isEqualTo("store-2 is in CrashLoopBackOff. Now store-2 is not ready: CreateContainerConfigError");
    }

    @Test
    void downCanaryBelowAHealthyPodHoldsTheFix() {
        set.pruned = "old";
        release("crash");
        set.replicas = 4;
        set.run(1);
        set.state(3, "ready");

        release("good");

        assertThat(set.revisions()).containsOnly("old");
        assertThat(set.status().phase()).isEqualTo(Phase.HELD);
    }

    @Test
    void podThatFailsLongAfterItsTakeBackIsNoCanary() {
        release("crash");
        set.state(2, "CrashLoopBackOff");

        release("good");

        assertThat(set.revisions()).containsOnly("old");
    }

    @Test
    void twoPodsThatWereTakenBackAndCannotStartBothTakeTheFix() {
        set.voters = Set.of("store-0", "store-1");
        set.pruned = "old";
        set.push("leader");
        set.runUntil("taking back");
        set.state(2, "CrashLoopBackOff");
        set.state(1, "CrashLoopBackOff");
        set.run(20);
        set.history.clear();

        release("good");

        assertThat(set.history).containsExactly("store-2 good", "store-1 good", "FOLLOWER", "LEADER", "store-0 good");
    }

    @ParameterizedTest
    @CsvSource({"judging 1 of 3 stores as follower", "judging 1 of 3 stores as leader", "stopping store-1"})
    void lostNodeRepeatsTheCanary(String step) {
        set.push("good");
        set.runUntil(step);

        set.uidsOnLostNodes.add(set.pods.get(2).uid());
        set.state(2, "unready");
        set.run(100);

        assertThat(set.history)
                .containsSubsequence("store-2 good", "store-2 old", "store-2 good", "FOLLOWER", "LEADER");
        assertThat(set.current).isEqualTo("good");
    }

    @Test
    void canaryWaitsForTheBaselineWhichStaysWithItsRevision() {
        Baseline measured = new Baseline(Map.of("", 0.00001, "http delete_range", 0.25));
        set.baseline = Optional.empty();
        set.push("good");
        set.run(20);
        assertThat(set.history).isEmpty();

        set.baseline = Optional.of(measured);
        set.runUntil("stopping store-2");
        set.baseline = Optional.empty(); // another coordinator leads
        set.runUntil("stopping store-0");

        assertThat(set.status().baseline()).isEqualTo(measured);
        set.annotations.put(RolloutStatus.PREFIX + "revision", "begun by a coordinator of 0.4.0");
        assertThat(set.status().baseline()).isEqualTo(Baseline.NONE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            waiting to start                             | WAITING_TO_START
            stopping store-2                             | STOPPING
            creating store-2                             | CREATING
            judging 2 of 3 stores                        | JUDGING
            judging 1 of 3 stores as leader              | JUDGING_IN_ROLE
            repeating the soak                           | REPEATING_SOAK
            waiting to continue                          | WAITING_TO_CONTINUE
            starting the last store                      | STARTING_LAST
            1 of 3 stores updated without judgement      | UNJUDGED
            all stores are updated                       | ALL_UPDATED
            taking back an earlier revision              | TAKING_BACK_EARLIER
            taking back                                  | TAKING_BACK
            taken back                                   | TAKEN_BACK
            on all stores until the commit is reverted   | ON_ALL_STORES
            no store starts until the commit is reverted | NONE_STARTS
            misconfigured                                | MISCONFIGURED
            a step of a later version                    | UNKNOWN
            """)
    void releasedStepsKeepTheirText(String text, Step.Kind kind) {
        assertThat(Step.parse(text)).isEqualTo(new Step(kind, text));
    }

    @Test
    @Tag("slow")
    void seededHistoriesKeepBadRevisionsToOnePodAndEndAsGitSays() {
        for (int seed = 0; seed < 300; seed++) {
            ModelSet model = new ModelSet();
            model.voters = Set.of("store-0", "store-1", "store-2", "store-3", "store-4");
            Random random = new Random(seed);

            for (int i = 0; i < 600; i++) {
                act(model, random, i);
                assertThat(model.revisions().stream().filter(RolloutTest::isBad))
                        .as("seed %d: %s", seed, model.history)
                        .doesNotHaveDuplicates();
            }
            model.obstacle = "";
            model.set("retry", "1");
            model.run(100);

            boolean bad = isBad(model.update);
            assertThat(model.revisions())
                    .as("seed %d: %s", seed, model.history)
                    .containsOnly(bad ? model.current : model.update)
                    .noneMatch(RolloutTest::isBad);
            assertThat(model.status().phase()).as("seed %d", seed).isEqualTo(bad ? Phase.REJECTED : Phase.COMPLETE);
        }
    }

    private static void act(ModelSet model, Random random, int turn) {
        switch (random.nextInt(200)) {
            case 0, 1 -> model.push(List.of("good", "crash", "wrong", "leader").get(random.nextInt(4)) + turn);
            case 2 -> model.push(model.current);
            case 3 -> {
                model.replicas = 3 + random.nextInt(3);
                model.push(model.update);
            }
            case 4, 5 -> model.state(random.nextInt(5), "stopping");
            case 6, 7, 8 -> model.verdicts = Map.of(); // another coordinator leads
            default -> {
                model.obstacle = model.pods.tailMap(model.replicas).isEmpty() ? "" : "scaling in";
                switch (random.nextInt(4)) {
                    case 0 -> model.controller();
                    case 1 -> model.coordinator();
                    default -> model.kubelet(random.nextInt(5));
                }
            }
        }
    }

    private static boolean isBad(String revision) {
        return !revision.equals("old") && !revision.startsWith("good");
    }

    private void release(String revision) {
        set.push(revision);
        set.run(PAST_TIMEOUT);
    }
}
