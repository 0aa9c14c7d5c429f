package dev.ashlar.raft.engine;

import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A leader finds the end of a follower's log within a few requests, however many entries the follower lacks. MicroRaft
 * alone goes back by one entry per request: more than a thousand requests here.
 */
class ShortLogTest extends SimClusterTest {
    private static final int ENTRIES = 1_000;
    /** Requests with all entries, a few more to find the end of the log, and heartbeats. */
    private static final int FRAMES_MAX = 100;

    @Test
    void anEmptyReplicaGetsItsFirstEntryWithinAFewRequests() {
        cluster = new SimCluster(31, 3, 1, 10_000, directory);
        SimNode late = cluster.nodes().get(2);
        cluster.nodes().get(0).start();
        cluster.nodes().get(1).start();
        cluster.world.runFor(4 * SECOND);
        write(ENTRIES);
        catchesUp(late);
    }

    @Test
    void aReplicaThatWasDownGetsItsFirstMissingEntryWithinAFewRequests() {
        cluster = new SimCluster(32, 3, 1, 10_000, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        write(50);
        SimNode leader = cluster.leader(0).orElseThrow();
        SimNode late = cluster.nodes().stream()
                .filter(node -> node != leader)
                .findFirst()
                .orElseThrow();
        late.kill();
        write(ENTRIES);
        catchesUp(late);
    }

    @Test
    void anEmptyLearnerReplaysAShortLog() {
        SimNode leader = addLearnerAfter(2);

        assertThat(leader.state(0).snapshotsAsked()).isZero();
    }

    @Test
    void anEmptyLearnerGetsASnapshotInsteadOfALongLog() {
        SimNode leader = addLearnerAfter(34);

        assertThat(leader.state(0).snapshotsAsked()).isOne();
        assertThat(cluster.world.sentBytes(leader.id, cluster.nodes().getLast().id))
                .isLessThan(1 << 20);
    }

    /** Adds a learner after a sole voter has written entries of 1 MiB, and returns the voter. */
    private SimNode addLearnerAfter(int entries) {
        cluster = new SimCluster(33, 2, 1, 10_000, directory);
        cluster.segmentBytes = 8 << 20;
        cluster.logTargetBytes = 256 << 20;
        SimNode leader = cluster.nodes().getFirst();
        SimNode learner = cluster.nodes().getLast();
        cluster.spares.add(learner.id);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        for (int i = 0; i < entries; i++) {
            cluster.submit(0, 1 << 20);
            cluster.world.runFor(SECOND / 10);
        }

        learner.create(0, cluster.member(learner.id), cluster.voters(), List.of());
        var unused = leader.addLearner(0, cluster.member(learner.id));
        cluster.world.runFor(5 * SECOND);

        assertThat(learner.state(0).applied())
                .isEqualTo(leader.state(0).applied())
                .hasSize(entries);
        return leader;
    }

    private void write(int entries) {
        for (int i = 0; i < entries; i++) {
            cluster.submit(0);
            cluster.world.runFor(SECOND / 50);
        }
        cluster.world.runFor(SECOND);
        assertThat(cluster.acknowledgedCount()).isGreaterThanOrEqualTo(entries);
    }

    /** The leader was elected meanwhile, and knows only its own log. */
    private void catchesUp(SimNode late) {
        SimNode former = cluster.leader(0).orElseThrow();
        SimNode leader = cluster.nodes().stream()
                .filter(node -> node != former && node != late)
                .findFirst()
                .orElseThrow();
        former.transfer(0, cluster.member(leader.id));
        cluster.world.runFor(2 * SECOND);
        assertThat(cluster.leader(0)).contains(leader);
        int before = cluster.world.delivered(leader.id, late.id);
        late.start();
        cluster.world.runFor(3 * SECOND);
        assertThat(late.state(0).applied()).isEqualTo(leader.state(0).applied()).hasSizeGreaterThanOrEqualTo(ENTRIES);
        assertThat(cluster.world.delivered(leader.id, late.id) - before).isBetween(1, FRAMES_MAX);
    }
}
