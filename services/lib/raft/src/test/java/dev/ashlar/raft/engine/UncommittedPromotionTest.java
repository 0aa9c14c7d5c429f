package dev.ashlar.raft.engine;

import java.util.List;
import java.util.Set;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.raft.GroupStatus;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A learner that has received its promotion, which was never committed, and then a snapshot of the next leader in which
 * it is a learner. One of three voters must not be enough to elect it.
 */
class UncommittedPromotionTest extends SimClusterTest {
    private SimNode learner;

    @BeforeEach
    void promoteInAMinority() {
        cluster = new SimCluster(5, 4, 1, 16, directory);
        learner = cluster.nodes().getLast();
        cluster.learner = learner.id;
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        write(20);
        SimNode former = cluster.leader(0).orElseThrow();
        for (SimNode voter : votersExcept(former)) {
            cluster.world.isolate(voter.id, Set.of(former.id, learner.id));
        }
        former.promote(0, cluster.member(learner.id));
        cluster.world.runFor(SECOND / 10);
        assertThat(isVoter(learner)).as("the promotion has arrived").isTrue();

        former.kill();
        cluster.world.runFor(6 * SECOND);
        write(100);
        cluster.world.heal();
        cluster.world.runFor(6 * SECOND);
        SimNode leader = cluster.leader(0).orElseThrow();
        assertThat(learner.state(0).applied()).isEqualTo(leader.state(0).applied());
        assertThat(isVoter(learner)).isFalse();
        assertThat(learner.group(0).status().role()).isEqualTo(GroupStatus.Role.LEARNER);
    }

    @Test
    void isNotElectedByAMinority() {
        cluster.leader(0).orElseThrow().kill();

        cluster.world.runFor(20 * SECOND);

        assertThat(cluster.leader(0)).isEmpty();
    }

    @Test
    void isNotElectedByAMinorityAfterARestart() {
        learner.kill();
        learner.start();
        cluster.world.runFor(4 * SECOND);
        assertThat(learner.group(0).status().role()).isEqualTo(GroupStatus.Role.LEARNER);
        cluster.leader(0).orElseThrow().kill();

        cluster.world.runFor(20 * SECOND);

        assertThat(cluster.leader(0)).isEmpty();
    }

    private List<SimNode> votersExcept(SimNode one) {
        return cluster.nodes().stream()
                .filter(node -> node != learner && node != one)
                .toList();
    }

    private boolean isVoter(SimNode node) {
        var raft = node.group(0).node();
        return raft.state().isVotingMember(raft.getLocalEndpoint());
    }

    private void write(int commands) {
        for (int i = 0; i < commands; i++) {
            cluster.submit(0);
            cluster.world.runFor(SECOND / 50);
        }
    }
}
