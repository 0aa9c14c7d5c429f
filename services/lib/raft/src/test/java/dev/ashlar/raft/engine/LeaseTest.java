package dev.ashlar.raft.engine;

import java.util.Set;

import org.junit.jupiter.api.Test;

import dev.ashlar.raft.Scope;

import static org.assertj.core.api.Assertions.assertThat;

/** No lease outlasts the promises of its voters. The invariants of {@link SimCluster} would find the stale read. */
class LeaseTest extends SimScenarioTest {
    /** The long lease leaves the most time for a stale read. {@link FastFailoverTest} has the short one. */
    @Override
    void begin() {
        cluster.nodes().forEach(node -> node.shortLease = false);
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
        assertWrites(5);
    }

    /** B refuses requests of A's former process in A's next term, and echoes the clock of A's former machine. */
    @Test
    void anEchoOfAnotherMachinesClockExtendsNoLease() {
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
        cluster.world.runFor(SECOND);
    }

    @Test
    void aRestartedVoterRespectsTheLease() {
        start(3);
        cluster.world.isolate(a.id, Set.of(b.id));
        cluster.world.runFor(3 * SECOND);
        cluster.world.isolate(a.id, cluster.others(a));
        c.kill();
        c.start();
        for (int i = 0; i < 80; i++) {
            cluster.submit(0);
            cluster.world.runFor(SECOND / 20);
        }
        assertThat(cluster.acknowledgedCount()).isPositive();
    }

    @Test
    void votersWithLessThanTheDefaultTimeoutShortenTheLease() {
        start(3);
        restart(b, 100, 600);
        cluster.world.runFor(3 * SECOND);
        restart(c, 100, 600);
        cluster.world.runFor(3 * SECOND);
        assertThat(cluster.leader(0)).as("setup").contains(a);

        cluster.world.isolate(a.id, cluster.others(a));

        assertWrites(3);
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

        assertThat(a.group(0).leaseValid(Scope.NONE)).as("setup").isTrue();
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

        assertWrites(4);
    }

    @Test
    void delayedResponsesDoNotExtendTheLease() {
        start(3);
        cluster.others(a).forEach(id -> cluster.world.rule(id, a.id, new SimWorld.Rule(0, SECOND / 2, false)));
        cluster.world.runFor(3 * SECOND);
        assertThat(a.group(0).leaseValid(Scope.NONE)).isTrue();

        cluster.world.isolate(a.id, cluster.others(a));
        cluster.world.runFor(12 * SECOND / 10);

        assertThat(a.group(0).leaseValid(Scope.NONE)).isFalse();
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
