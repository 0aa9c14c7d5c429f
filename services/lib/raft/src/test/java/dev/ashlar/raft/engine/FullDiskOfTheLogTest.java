package dev.ashlar.raft.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

import dev.ashlar.raft.GroupStatus;

import static org.assertj.core.api.Assertions.assertThat;

/** A process whose log has no disk space refuses writes and continues with everything else (S9). */
class FullDiskOfTheLogTest extends SimClusterTest {
    /** An idle group pins the oldest segment, and the log would move its entries. */
    @Test
    void oldEntriesOfAnIdleGroupAreNotMoved() {
        cluster = new SimCluster(6, 3, 2, 1_000, directory);
        SimNode node = startedFollower();
        while (node.logSegments() < 3) {
            cluster.submit(0);
            cluster.world.runFor(SECOND / 1_000);
        }
        cluster.logTargetBytes = 1;
        restartWithAFullDisk(node);
        // The simulation fails when an engine stops.
        cluster.world.runFor(10 * SECOND);
        assertThat(node.group(1).status().role()).isEqualTo(GroupStatus.Role.FOLLOWER);
    }

    /** The other replicas continue without it. */
    @Test
    void aFollowerCatchesUpWhenThereIsSpace() {
        cluster = new SimCluster(10, 3, 1, 1_000, directory);
        SimNode node = startedFollower();
        restartWithAFullDisk(node);
        cluster.world.runFor(4 * SECOND);
        int term = node.group(0).status().term();
        int acknowledged = cluster.acknowledgedCount();
        for (int i = 0; i < 100; i++) {
            cluster.submit(0);
            cluster.world.runFor(SECOND / 20);
        }
        assertThat(cluster.acknowledgedCount()).isEqualTo(acknowledged + 100);
        assertThat(node.group(0).status().role()).isEqualTo(GroupStatus.Role.FOLLOWER);
        assertThat(node.group(0).status().term()).isEqualTo(term);
        node.usableBytes = Long.MAX_VALUE;
        Awaitility.await().atMost(Duration.ofSeconds(20)).until(() -> !node.logIsFull());
        cluster.world.runFor(5 * SECOND);
        cluster.checkConverged();
    }

    /** Nothing can be committed then, but committed data can be read. */
    @Test
    void aLeaderWithOneFullAndOneDownFollowerServesReads() {
        cluster = new SimCluster(11, 3, 1, 1_000, directory);
        SimNode full = startedFollower();
        restartWithAFullDisk(full);
        cluster.world.runFor(4 * SECOND);
        SimNode leader = cluster.leader(0).orElseThrow();
        cluster.nodes().stream().filter(node -> node != full && node != leader).forEach(SimNode::kill);
        int term = leader.group(0).status().term();
        cluster.submit(0);
        for (int second = 0; second < 30; second++) {
            cluster.world.runFor(SECOND);
            assertThat(leader.servesRead(0)).as("after %d s", second).isTrue();
        }
        List<String> told = new ArrayList<>();
        leader.barrier(0, () -> told.add("ready"), failure -> told.add("failed"));
        cluster.world.runFor(2 * SECOND);
        assertThat(told).containsExactly("ready");
        assertThat(leader.group(0).status().term()).isEqualTo(term);
    }

    /** The entry that begins the leader's term fits into the reserved space. */
    @Test
    void aLeaderElectedWithAFullDiskServesReads() {
        cluster = new SimCluster(5, 3, 1, 1_000, directory);
        SimNode full = startedFollower();
        restartWithAFullDisk(full);
        cluster.world.runFor(4 * SECOND);
        CompletableFuture<Void> transfer = cluster.leader(0).orElseThrow().transfer(0, cluster.member(full.id));
        cluster.world.runFor(3 * SECOND);
        assertThat(transfer).isCompleted();
        assertThat(cluster.leader(0)).contains(full);
        List<String> told = new ArrayList<>();
        full.barrier(0, () -> told.add("ready"), failure -> told.add("failed"));
        full.submit(0, new SimCommand(Long.MAX_VALUE, () -> told.add("written"), failure -> told.add(failure.name())));
        cluster.world.runFor(SECOND);
        assertThat(told).containsExactlyInAnyOrder("ready", "DISK_FULL");
        assertThat(full.servesRead(0)).isTrue();
    }

    /** A node that leads no group, so that its restart causes no election. */
    private SimNode startedFollower() {
        cluster.startAll();
        cluster.world.runFor(8 * SECOND);
        List<SimNode> followers = new ArrayList<>(cluster.nodes());
        for (int group = 0; group < cluster.groupCount; group++) {
            followers.remove(cluster.leader(group).orElseThrow());
        }
        return followers.getFirst();
    }

    /** Writes nothing until the log has noticed the full disk, so that the node misses no entry. */
    @Test
    void anEntryThatDoesNotFitFailsWithoutEndingTheReplica() {
        cluster = new SimCluster(7, 3, 1, 1_000, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        cluster.nodes().forEach(FullDiskOfTheLogTest::restartWithAFullDisk);
        cluster.world.runFor(5 * SECOND);
        SimNode leader = cluster.leader(0).orElseThrow();

        var change = leader.remove(0, cluster.member(cluster.follower(0).id));
        cluster.world.runFor(SECOND);

        assertThat(change).isCompletedExceptionally();
        assertThat(cluster.leader(0)).contains(leader);
    }

    private static void restartWithAFullDisk(SimNode node) {
        node.kill();
        node.usableBytes = -1;
        node.start();
        Awaitility.await().atMost(Duration.ofSeconds(20)).until(node::logIsFull);
    }
}
