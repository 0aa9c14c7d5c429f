package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** {@link SimCluster#read} checks what a read finds; these tests check when it is answered, and when it fails. */
class FollowerReadsTest extends SimClusterTest {
    private static final long MS = 1_000_000L;

    private SimNode leader;
    private SimNode follower;

    private void start(int nodes) {
        cluster = new SimCluster(31, nodes, 1, 1_000, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        leader = cluster.leader(0).orElseThrow();
        follower = cluster.follower(0);
    }

    @Test
    void aFollowerAnswersRightAfterAWriteWithoutWaitingForTheNextHeartbeat() {
        start(3);
        for (int i = 0; i < 100; i++) {
            int before = cluster.acknowledgedCount();
            cluster.submit(0);
            while (cluster.acknowledgedCount() == before) {
                cluster.world.runFor(MS / 10);
            }

            int answered = cluster.followerReads();
            cluster.read(0, follower);
            // A message takes up to 3 ms, and so does the entry when it is still on its way.
            cluster.world.runFor(7 * MS);

            assertThat(cluster.followerReads()).as("after write %d", i).isEqualTo(answered + 1);
            cluster.world.runFor(50 * MS);
        }
    }

    @Test
    void oneQuestionCoversAllReadsThatWaitWhenItLeaves() {
        start(3);
        int before = cluster.world.delivered(follower.id, leader.id);
        for (int i = 0; i < 100; i++) {
            cluster.read(0, follower);
        }
        cluster.world.runFor(10 * MS);

        assertThat(cluster.followerReads()).isEqualTo(100);
        // A heartbeat may be answered meanwhile.
        assertThat(cluster.world.delivered(follower.id, leader.id) - before).isLessThanOrEqualTo(3);
    }

    /** The leader and the follower are cut off together, and stand still until another leader has accepted a write. */
    @Test
    void aFormerLeaderGivesNoReadIndex() {
        start(5);
        replaceLeaderBehindItsBack();

        cluster.read(0, follower);
        cluster.world.runFor(SECOND);

        assertThat(cluster.followerReads()).isZero();
    }

    @Test
    void aReadIndexOfAFormerLeaderWouldBeCaught() {
        start(5);
        cluster.leadersNeedNoQuorum = true;
        replaceLeaderBehindItsBack();

        cluster.read(0, follower);

        assertThatThrownBy(() -> cluster.world.runFor(SECOND)).hasMessageContaining("a client had seen 1 before");
    }

    private void replaceLeaderBehindItsBack() {
        Set<String> majority = new HashSet<>(cluster.others(leader));
        majority.remove(follower.id);
        for (SimNode node : List.of(leader, follower)) {
            cluster.world.isolate(node.id, majority);
            node.pause();
        }
        cluster.world.runFor(5 * SECOND);
        cluster.submit(0);
        cluster.world.runFor(SECOND);
        assertThat(cluster.acknowledgedCount()).isEqualTo(1);
        follower.resume();
        leader.resume();
        assertThat(follower.group(0).node().state().leader())
                .isEqualTo(leader.group(0).node().getLocalEndpoint());
    }

    @Test
    void readsFailWhenTheLeaderGivesNoAnswerAndThenAtOnce() {
        start(3);
        leader.pause();
        List<String> told = new ArrayList<>();

        barrier(told);
        cluster.world.runFor(450 * MS);
        assertThat(told).isEmpty();
        cluster.world.runFor(130 * MS);
        assertThat(told).containsExactly("failed");

        barrier(told);
        cluster.world.runFor(MS / 100);
        assertThat(told).containsExactly("failed", "failed");

        leader.resume();
        cluster.world.runFor(2 * SECOND);
        barrier(told);
        cluster.world.runFor(10 * MS);
        assertThat(told).containsExactly("failed", "failed", "ready");
    }

    private void barrier(List<String> told) {
        follower.barrier(0, () -> told.add("ready"), failure -> told.add("failed"));
    }
}
