package dev.ashlar.raft.engine;

import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The target of a leadership transfer is removed while the leader waits for it. */
class MembershipChangeDuringTransferTest extends SimClusterTest {
    @Test
    void membersDoNotChangeDuringATransfer() {
        cluster = new SimCluster(6, 3, 1, 1_000, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        SimNode leader = cluster.leader(0).orElseThrow();
        SimNode target = cluster.follower(0);
        CompletableFuture<Void> transfer = leader.transfer(0, cluster.member(target.id));
        while (!leader.group(0).leadership().isTransferring()) {
            cluster.world.runFor(SECOND / 10_000);
        }
        target.pause();

        CompletableFuture<Void> removal = leader.remove(0, cluster.member(target.id));
        // The simulation fails when an engine stops.
        cluster.world.runFor(10 * SECOND);

        assertThat(removal).isCompletedExceptionally();
        assertThat(transfer).isDone();
        target.resume();
        cluster.world.runFor(3 * SECOND);
        cluster.submit(0);
        cluster.world.runFor(SECOND);
        assertThat(cluster.acknowledgedCount()).isEqualTo(1);
    }
}
