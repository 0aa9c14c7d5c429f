package dev.ashlar.raft.engine;

import java.util.List;
import java.util.Set;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Voters keep their promises to a leader of 0.7.0, whose lease relies on them. The leader here only states a lease;
 * {@link LastReleaseHistories} has a real one.
 */
class PromiseToALeaseTest extends SimScenarioTest {
    private static final long MS = 1_000_000;

    /** The long lease leaves the most time for a stale read. {@link FastFailoverTest} has the short one. */
    @Override
    void begin() {
        for (SimNode node : cluster.nodes()) {
            node.fastFailover = false;
            node.statesLease = true;
        }
        super.begin();
    }

    /** One store has a new ASHLAR_ELECTION_MS, as during a rollout. */
    @Test
    void aLeaderWithALongerElectionTimeoutServesNoStaleRead() {
        start(3);
        b.kill();
        b.timing = new Timing(250, 3_000);
        b.start();
        cluster.world.runFor(5 * SECOND);
        var unused = a.transfer(0, cluster.member(b.id));
        cluster.world.runFor(2 * SECOND);
        assertThat(cluster.leader(0)).contains(b);

        cluster.world.isolate(b.id, cluster.others(b));

        assertNextLeaderWaitsForLease(1_500);
        assertThat(b.servesRead(0)).isFalse();
    }

    /** B refuses requests of A's former process in A's next term, and echoes the clock of A's former machine. */
    @Test
    void anEchoOfAnotherMachinesClockConfirmsNothing() {
        cluster = new SimCluster(7, 3, 1, 1_000, directory);
        cluster.nodes().forEach(node -> node.uptimeNanos = 86_400 * SECOND);
        begin();
        int term = term(a);
        b.diskHangs();
        var unused = a.transfer(0, cluster.member(b.id));
        cluster.world.runFor(SECOND / 2);
        a.kill();
        a.uptimeNanos = 0;
        a.start();
        // A, and not C, is to win: C is heard only while a request of A is on its way.
        cluster.world.rule(c.id, a.id, SimWorld.Rule.CUT);
        cluster.world.runFor(3 * SECOND);
        int sent = cluster.world.delivered(a.id, c.id);
        until(() -> cluster.world.delivered(a.id, c.id) > sent);
        cluster.world.heal();
        until(() -> cluster.leader(0).isPresent());
        assertThat(cluster.leader(0)).as("setup").contains(a);
        assertThat(term(a)).as("setup").isEqualTo(term + 1);
        cluster.world.runFor(SECOND);
        b.diskAnswers();
        cluster.world.runFor(600 * SECOND);

        a.pause();
        cluster.world.isolate(a.id, cluster.others(a));
        assertWrites(10);
        a.resume();

        assertThat(a.group(0).stalenessMs()).isGreaterThanOrEqualTo(10_000);
        assertThat(a.servesRead(0)).isFalse();
    }

    @Test
    void aRestartedVoterRespectsTheLease() {
        start(3);
        cluster.world.isolate(a.id, Set.of(b.id));
        cluster.world.runFor(3 * SECOND);
        cluster.world.isolate(a.id, cluster.others(a));
        c.kill();
        c.start();
        assertNextLeaderWaitsForLease(1_500);
    }

    @Test
    void votersKeepAPromiseBelowTheDefault() {
        start(3);
        restart(b, 100, 600);
        cluster.world.runFor(3 * SECOND);
        restart(c, 100, 600);
        cluster.world.runFor(3 * SECOND);
        assertThat(cluster.leader(0)).as("setup").contains(a);

        cluster.world.isolate(a.id, cluster.others(a));

        assertNextLeaderWaitsForLease(600);
    }

    @Test
    void votersThatRestartTwiceWithAShorterTimeoutKeepTheirPromises() {
        startWithTimeout(6_000);
        cluster.world.isolate(a.id, cluster.others(a));

        for (int round = 0; round < 2; round++) {
            restart(b, 100, 300);
            restart(c, 100, 300);
            cluster.world.runFor(SECOND);
        }

        cluster.world.runFor(5 * SECOND / 2);

        assertThat(List.of(b, c)).noneMatch(node -> node.group(0).leads());
        assertWrites(8);
    }

    @Test
    void aFollowerDoesNotStandForElectionWhileItsPromiseRuns() {
        start(3);
        cluster.world.isolate(a.id, Set.of(c.id));
        cluster.world.runFor(3 * SECOND);
        cluster.world.isolate(a.id, cluster.others(a));
        cluster.world.runFor(SECOND / 100);

        // MicroRaft does this when the committed members, as B knows them, lack the leader.
        b.group(0).node().leader(null);
        b.group(0).node().runPreVote();

        assertNextLeaderWaitsForLease(1_500);
    }

    /** A lease lasts 0.8 of a promise from the last request, which is at most a heartbeat period old. */
    private void assertNextLeaderWaitsForLease(long promiseMs) {
        SimNode leader = cluster.leader(0).orElseThrow();
        cluster.world.runFor((promiseMs * 8 / 10 - 260) * MS);
        assertThat(cluster.nodes())
                .noneMatch(node -> node != leader && node.group(0).leads());
        assertWrites(5);
    }

    private void startWithTimeout(long electionMs) {
        cluster = new SimCluster(7, 3, 1, 1_000, directory);
        cluster.nodes().forEach(node -> node.timing = new Timing(250, electionMs));
        begin();
    }

    private static void restart(SimNode node, long heartbeatMs, long electionMs) {
        node.kill();
        node.timing = new Timing(heartbeatMs, electionMs);
        node.start();
    }
}
