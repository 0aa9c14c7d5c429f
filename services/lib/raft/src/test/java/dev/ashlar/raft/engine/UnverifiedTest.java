package dev.ashlar.raft.engine;

import java.util.List;

import io.microraft.RaftRole;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Replicas that start without coordinators, on honest disks and on older copies. */
class UnverifiedTest extends SimScenarioTest {
    /** Only A and the restored disk have acknowledged the writes, beside voters that are down with A. */
    @ParameterizedTest(name = "{0} voters, the copy is ahead of the others: {1}")
    @CsvSource({"3, false", "3, true", "5, false", "5, true"})
    void anOlderCopyAndStoresThatMissedWritesWaitForAnIntactDisk(int voters, boolean isCopyAhead) {
        start(voters);
        List<SimNode> missed = cluster.nodes().stream()
                .filter(node -> node != a && node != b)
                .limit(voters / 2)
                .toList();
        if (isCopyAhead) {
            missed.forEach(SimNode::kill);
        }
        assertWrites(1);
        b.kill();
        Runnable restore = b.snapshotDisk();
        b.start();
        assertWrites(3);
        missed.forEach(SimNode::kill);
        assertWrites(2);
        cluster.nodes().forEach(SimNode::kill);
        restore.run();

        b.startsUnverified = true;
        b.start();
        missed.forEach(SimNode::start);
        cluster.world.runFor(60 * SECOND);

        assertThat(cluster.leader(0)).isEmpty();
        cluster.nodes().stream().filter(node -> !node.isUp()).forEach(SimNode::start);
        assertConverges();
    }

    /** The leader has seen the replica acknowledge entries that the copy lacks. */
    @ParameterizedTest(name = "{0} entries are missing")
    @ValueSource(ints = {1, 50})
    void anOlderCopyCatchesUpWithTheLeaderThatKnewItsOriginal(int missing) {
        start(3);
        assertWrites(1);
        cluster.world.runFor(SECOND);
        Runnable restore = b.snapshotDisk();
        for (int i = 0; i < missing; i++) {
            cluster.submit(0);
            cluster.world.runFor(SECOND / 20);
        }
        int term = term(a);
        b.kill();
        restore.run();

        restartUnverified(b);
        cluster.world.runFor(5 * SECOND);

        assertThat(term(a)).as("setup").isEqualTo(term);
        cluster.checkConverged();
    }

    @Test
    void votersThatAllStartAloneElectTheNewestLog() {
        start(3);
        c.kill();
        assertWrites(1);

        restartUnverified(a, b, c);

        assertConverges();
    }

    /** A candidate whose requests are not refused repeats them, and never asks for pre-votes again. */
    @Test
    void aVoterThatWasCutOffAsACandidateCountsToo() {
        start(3);
        var unused = a.transfer(0, cluster.member(c.id));
        until(() -> c.group(0).node().state().role() == RaftRole.CANDIDATE);
        cluster.world.isolate(c.id, cluster.others(c));
        cluster.world.runFor(10 * SECOND);
        assertWrites(1);
        assertThat(c.group(0).node().state().role()).as("setup").isEqualTo(RaftRole.CANDIDATE);

        restartUnverified(a, b);
        cluster.world.runFor(SECOND);
        cluster.world.heal();

        assertConverges();
    }

    @Test
    void aReplicaThatHasCaughtUpVotesAsUsual() {
        start(3);
        restartUnverified(b);
        assertWrites(3);

        a.crash();

        until(() -> cluster.leader(0).isPresent());
        assertWrites(1);
    }

    @Test
    void anElectedReplicaVotesAsUsual() {
        start(3);
        restartUnverified(a, b, c);
        until(() -> cluster.leader(0).isPresent());
        assertWrites(1);
        SimNode elected = cluster.leader(0).orElseThrow();
        cluster.world.isolate(elected.id, cluster.others(elected));
        cluster.world.runFor(10 * SECOND);

        cluster.leader(0).orElseThrow().kill();
        cluster.world.heal();

        cluster.world.runFor(10 * SECOND);
        assertWrites(1);
    }

    @Test
    void aMajoritySufficesOnceTheDiskIsVerified() {
        start(3);
        a.kill();
        cluster.world.runFor(SECOND / 2);
        restartUnverified(b);
        cluster.world.runFor(30 * SECOND);
        assertThat(cluster.leader(0)).isEmpty();

        b.engine().diskVerified(true);

        until(() -> cluster.leader(0).isPresent());
        assertWrites(1);
    }

    private static void restartUnverified(SimNode... nodes) {
        for (SimNode node : nodes) {
            node.kill();
            node.startsUnverified = true;
        }
        List.of(nodes).forEach(SimNode::start);
    }

    private void assertConverges() {
        until(() -> cluster.leader(0).isPresent());
        assertWrites(1);
        cluster.world.runFor(5 * SECOND);
        cluster.checkConverged();
    }
}
