package dev.ashlar.raft.engine;

import java.util.List;
import java.util.Optional;
import java.util.Set;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The two exceptions to liveness that docs/raft.md states, and the similar states in which writes must resume. */
class PromotionLivenessTest extends SimScenarioTest {
    private SimNode learner;

    @Test
    void afterAMissedPromotionWritesWaitForTheLeadersDisk() {
        startWithLearner(2);
        cutOffLearner();
        promote();
        a.diskHangs();

        assertNoWrites();
        assertThat(stalledLeader()).contains(a);

        cluster.world.heal();

        assertNoWrites();
        assertThat(stalledLeader()).contains(a);

        a.diskAnswers();

        assertThat(stalledLeader()).isEmpty();
        assertWritesResume();
    }

    @Test
    void afterAMissedPromotionTheOthersReplaceAStoppedLeader() {
        startWithLearner(2);
        cutOffLearner();
        promote();
        a.diskHangs();
        cluster.submit(0);
        cluster.world.runFor(10 * SECOND);

        a.kill();

        assertThat(stalledLeader()).isEmpty();
        assertWritesResume();
    }

    @Test
    void aVoterThatKnowsOfItsPromotionChallengesTheLeader() {
        startWithLearner(2);
        promote();
        cutOffLearner();
        a.diskHangs();

        assertThat(stalledLeader()).isEmpty();
        assertWritesResume();
    }

    @Test
    void twoFollowersOfFourVotersCommitDespiteAMissedPromotion() {
        startWithLearner(3);
        cutOffLearner();
        promote();
        a.diskHangs();

        assertThat(stalledLeader()).isEmpty();
        assertWritesResume();
    }

    @Test
    void anotherVoterChallengesTheLeaderDespiteAMissedPromotion() {
        startWithLearner(3);
        cutOffLearner();
        promote();
        cluster.world.isolate(a.id, Set.of(c.id));
        cluster.world.runFor(3 * SECOND);
        a.diskHangs();

        assertThat(stalledLeader()).isEmpty();
        assertWritesResume();
    }

    @Test
    void anUncommittedPromotionOfTheLearnerWithTheNewestLogWaitsForTheMissingVoter() {
        startWithLearner(3);
        cluster.world.isolate(a.id, cluster.others(a));
        var unused = a.promote(0, cluster.member(learner.id));
        until(() -> b.group(0).leads() || c.group(0).leads());
        SimNode next = cluster.leader(0).orElseThrow();
        cluster.world.isolate(next.id, Set.of((next == b ? c : b).id));
        cluster.world.runFor(SECOND);
        next.kill();
        cluster.world.heal();

        assertNoWrites();
        assertThat(stalledLeader()).isEmpty();

        next.start();

        assertWritesResume();
    }

    private void startWithLearner(int voters) {
        cluster = new SimCluster(7, voters + 1, 1, 1_000, directory);
        learner = cluster.nodes().getLast();
        cluster.learner = learner.id;
        begin();
    }

    private void cutOffLearner() {
        cluster.world.isolate(a.id, Set.of(learner.id));
        cluster.world.runFor(3 * SECOND);
    }

    private void promote() {
        var promotion = a.promote(0, cluster.member(learner.id));
        cluster.world.runFor(SECOND);
        assertThat(promotion).isCompleted();
    }

    private Optional<SimNode> stalledLeader() {
        List<SimNode> healthy =
                cluster.nodes().stream().filter(node -> node != a).toList();
        return SimMissedPromotion.stalledLeader(cluster, healthy);
    }

    private void assertNoWrites() {
        assertThat(writesWithin30Seconds()).as(() -> cluster.describe(0)).isFalse();
    }

    private void assertWritesResume() {
        assertThat(writesWithin30Seconds()).as(() -> cluster.describe(0)).isTrue();
    }

    private boolean writesWithin30Seconds() {
        long submitted = cluster.submittedCount();
        for (int second = 0; second < 30; second++) {
            cluster.submit(0);
            cluster.world.runFor(SECOND);
        }
        return cluster.hasAcknowledgedAfter(0, submitted);
    }
}
