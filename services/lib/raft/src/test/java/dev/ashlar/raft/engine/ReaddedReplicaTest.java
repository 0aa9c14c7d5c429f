package dev.ashlar.raft.engine;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.Member;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A learner that is removed while it is down and then added again under the same replica id, as happens in the
 * coordinators' group. It finds its own removal in the log.
 */
class ReaddedReplicaTest extends SimClusterTest {
    private SimNode learner;
    private Member member;

    @BeforeEach
    void addAndRemoveAndAdd() {
        cluster = new SimCluster(7, 4, 1, 1_000, directory);
        learner = cluster.nodes().getLast();
        member = cluster.member(learner.id);
        cluster.spares.add(learner.id);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        learner.create(0, member, cluster.voters(), List.of());
        leader().addLearner(0, member);
        write();
        assertThat(learner.state(0).applied()).hasSize(1);

        cluster.world.isolate(learner.id, cluster.others(learner));
        assertThat(leader().remove(0, member)).satisfies(this::isDone);
        write();
        assertThat(leader().addLearner(0, member)).satisfies(this::isDone);
        cluster.world.heal();
        cluster.world.runFor(5 * SECOND);
    }

    @Test
    void catchesUpAndVotes() {
        assertThat(learner.state(0).applied()).hasSize(2);

        leader().promote(0, member);
        cluster.world.runFor(SECOND);

        assertThat(learner.group(0).status().role()).isEqualTo(GroupStatus.Role.FOLLOWER);
        assertThat(learner.group(0).status().voters()).contains(member);
    }

    @Test
    void startsFromALogThatContainsItsRemoval() {
        learner.kill();
        write();

        learner.start();
        cluster.world.runFor(5 * SECOND);

        assertThat(learner.state(0).applied()).hasSize(3);
    }

    private SimNode leader() {
        return cluster.leader(0).orElseThrow();
    }

    private void write() {
        cluster.submit(0);
        cluster.world.runFor(SECOND);
    }

    private void isDone(CompletableFuture<Void> change) {
        cluster.world.runFor(SECOND);
        assertThat(change).isCompleted();
    }
}
