package dev.ashlar.raft.engine;

import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** The target of a transfer may have stopped a moment ago: writes continue, and the leadership stays. */
class TransferToUnavailableTargetTest extends SimClusterTest {
    private static final long MS = 1_000_000L;

    /** Above two writes of a slow disk, far below the timeout of a transfer. */
    private static final long STALL_MS_MAX = 300;

    private SimNode leader;
    private SimNode target;
    /** A transfer that does not begin must not end the lease: without a lease, every read needs a majority. */
    private boolean readsWhileRefused = true;

    @BeforeEach
    void start() {
        cluster = new SimCluster(33, 3, 1, 1_000, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        leader = cluster.leader(0).orElseThrow();
        target = cluster.follower(0);
    }

    @Test
    void writesContinueWhenTheTargetWasKilled() {
        target.kill();
        assertTransferIsRefusedAndNothingStalls();
    }

    @Test
    void writesContinueWhenTheTargetIsPaused() {
        target.pause();
        assertTransferIsRefusedAndNothingStalls();
        target.resume();
        cluster.world.runFor(3 * SECOND);
        cluster.checkConverged();
    }

    @Test
    void aTargetThatRespondsTakesOver() {
        CompletableFuture<Void> transfer = leader.transfer(0, cluster.member(target.id));
        readsWhileRefused = false;
        longestStallMs(2 * SECOND);
        assertThat(transfer).isCompleted();
        assertThat(cluster.leader(0)).contains(target);
        cluster.world.runFor(SECOND);
        cluster.checkConverged();
    }

    private void assertTransferIsRefusedAndNothingStalls() {
        CompletableFuture<Void> transfer = leader.transfer(0, cluster.member(target.id));
        assertThat(longestStallMs(3 * SECOND)).isLessThan(STALL_MS_MAX);
        assertThat(transfer).isCompletedExceptionally();
        assertThat(cluster.leader(0)).contains(leader);
    }

    /** The longest time without an acknowledged write, with a write every 20 ms. */
    private long longestStallMs(long forNanos) {
        long endNanos = cluster.world.now() + forNanos;
        long stallNanos = 0;
        long lastNanos = cluster.world.now();
        int acknowledged = cluster.acknowledgedCount();
        while (cluster.world.now() < endNanos) {
            cluster.submit(0);
            cluster.world.runFor(10 * MS);
            if (readsWhileRefused) {
                assertThat(leader.servesRead(0)).isTrue();
            }
            if (cluster.acknowledgedCount() > acknowledged) {
                acknowledged = cluster.acknowledgedCount();
                lastNanos = cluster.world.now();
            }
            stallNanos = Math.max(stallNanos, cluster.world.now() - lastNanos);
        }
        return stallNanos / MS;
    }
}
