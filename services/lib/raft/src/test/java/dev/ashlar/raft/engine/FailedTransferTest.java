package dev.ashlar.raft.engine;

import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.raft.Member;

import static org.assertj.core.api.Assertions.assertThat;

/** After a failed transfer the target may still start an election, in which voters vote at once. */
class FailedTransferTest extends SimClusterTest {
    private static final long STEP_NANOS = 100_000;

    private SimNode leader;
    private SimNode target;

    @BeforeEach
    void failATransfer() {
        cluster = new SimCluster(9, 3, 1, 1_000, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        leader = cluster.leader(0).orElseThrow();
        target = cluster.follower(0);
        assertThat(leader.servesRead(0)).isTrue();
        CompletableFuture<Void> transfer = leader.transfer(0, cluster.member(target.id));
        while (!leader.group(0).leadership().isTransferring()) {
            cluster.world.runFor(STEP_NANOS);
        }
        target.pause();
        cluster.world.runFor(8 * SECOND);
        assertThat(transfer).isCompletedExceptionally();
        assertThat(cluster.leader(0)).contains(leader);
        assertThat(leader.servesRead(0)).isTrue();
        assertThat(leader.group(0).stalenessMs())
                .as("its other follower answers")
                .isLessThan(1_000);
    }

    /** There are no writes meanwhile, and the message that would trigger the election was lost with the process. */
    @Test
    void theLeaderStaysWhenTheTargetRestarts() {
        int term = leader.group(0).status().term();
        target.kill();
        target.start();
        cluster.world.runFor(8 * SECOND);
        assertThat(leader.group(0).status().term()).isEqualTo(term);
        assertThat(leader.servesRead(0)).isTrue();
    }

    @Test
    void aLateTriggerCausesNoStaleRead() {
        leader.freeze();
        cluster.world.isolate(leader.id, cluster.others(leader));
        target.resume();
        cluster.world.runFor(SECOND / 2);
        assertThat(cluster.leader(0)).as("setup").contains(target);

        leader.resume();

        assertThat(leader.servesRead(0)).isFalse();
    }

    @Test
    void theTargetCanBeRemoved() {
        CompletableFuture<Void> removal = leader.remove(0, cluster.member(target.id));
        cluster.world.runFor(SECOND);
        assertThat(removal).isCompleted();
        assertThat(leader.servesRead(0)).isTrue();
    }

    @Test
    void aLeaderDoesNotRemoveItself() {
        Member self = cluster.member(leader.id);
        CompletableFuture<Void> removal = leader.remove(0, self);
        cluster.world.runFor(SECOND);
        assertThat(removal).isCompletedExceptionally();
        assertThat(leader.group(0).node().getCommittedMembers().getMembers()).hasSize(3);
    }
}
