package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Early elections, and reads while disks or links are slow. */
class FastFailoverTest extends SimScenarioTest {
    private static final long MS = 1_000_000;

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void writesResumeSoonAfterACrash(int voters) {
        start(voters);
        // Syncs take up to 60 ms, and a voter with a shorter log may be the first to stand.
        assertFailovers(0, 190);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void theFollowersOfALeaderWithALeaseKeepTheShortPromise(int voters) {
        start(voters);
        cluster.nodes().forEach(node -> node.statesLease = true);
        assertFailovers(190, 450);
    }

    @Test
    void aVoterThatNoticesTheCrashLaterGrantsTheFirstRequest() {
        start(3);
        msUntilAWrite();
        cluster.world.runFor(50 * MS);
        a.kill();
        b.dialFailed(a);
        cluster.world.runFor(60 * MS);
        assertThat(cluster.leader(0)).isEmpty();

        c.dialFailed(a);
        cluster.world.runFor(100 * MS);

        assertThat(cluster.leader(0)).contains(b);
    }

    private void assertFailovers(long minMs, long maxMs) {
        for (int round = 0; round < 10; round++) {
            SimNode leader = cluster.leader(0).orElseThrow();
            int term = term(leader);
            msUntilAWrite();

            leader.crash();

            assertThat(msUntilAWrite()).isBetween(minMs, maxMs);
            assertThat(term(cluster.leader(0).orElseThrow())).isEqualTo(term + 1);
            leader.start();
            cluster.world.runFor(3 * SECOND);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void writesResumeSoonAfterTheLossOfTheLeadersMachine(int voters) {
        start(voters);
        int term = term(a);
        msUntilAWrite();

        cluster.world.isolate(a.id, cluster.others(a));

        assertThat(msUntilAWrite()).isBetween(440L, 700L);
        assertThat(term(b)).isEqualTo(term + 1);
    }

    @Test
    void pausesOfASecondCauseNoElection() {
        cluster = new SimCluster(7, 3, 1, 1_000, directory);
        cluster.nodes().forEach(node -> node.timing = new Timing(250, 1_250));
        begin();
        int term = term(a);

        for (int pause = 0; pause < 20; pause++) {
            msUntilAWrite();
            a.pause();
            cluster.world.runFor(SECOND);
            a.resume();
        }

        assertWrites(1);
        assertThat(term(b)).isEqualTo(term);
    }

    @Test
    void packetLossCausesNoElection() {
        start(3);
        int term = term(a);
        for (SimNode from : cluster.nodes()) {
            cluster.others(from).forEach(to -> cluster.world.rule(from.id, to, new SimWorld.Rule(0.05, 0, false)));
        }

        cluster.world.runFor(1_800 * SECOND);

        assertThat(term(b)).isEqualTo(term);
    }

    @Test
    void waitingRequestsWakeOnceTheNewLeaderCanServeThem() {
        start(3);
        List<Boolean> serves = new ArrayList<>();
        List.of(b, c).forEach(node -> node.engine()
                .onNewLeader(
                        _ -> serves.add(b.group(0).servingTerm() + c.group(0).servingTerm() != 0)));

        a.crash();
        cluster.world.runFor(SECOND / 2);

        assertThat(serves).containsExactly(true, true);
    }

    @Test
    void silenceKeepsTheElectionTimeout() {
        start(3);
        msUntilAWrite();

        a.pause();

        assertThat(msUntilAWrite()).isGreaterThan(1_400);
    }

    @Test
    void aFollowerNoticesAFrozenLeaderLongBeforeTheElection() {
        start(3);
        msUntilAWrite();
        assertThat(b.group(0).isLeaderSilent()).isFalse();

        a.pause();
        cluster.world.runFor(SECOND / 2);

        assertThat(b.group(0).isLeaderSilent()).isTrue();
    }

    @Test
    void aLiveLeaderThatRefusesConnectionsServesNoStaleRead() {
        start(3);
        msUntilAWrite();

        cluster.others(a).forEach(id -> a.refuse(cluster.node(id)));

        assertThat(msUntilAWrite()).isLessThan(450);
        assertThat(a.group(0).leads()).as("setup").isTrue();
        assertThat(a.servesRead(0)).isFalse();
    }

    @Test
    void aLeaderWithALongLeaseKeepsTheLongPromise() {
        start(3);
        b.kill();
        b.fastFailover = false;
        b.start();
        cluster.world.runFor(3 * SECOND);
        var unused = a.transfer(0, cluster.member(b.id));
        until(() -> b.group(0).servingTerm() != 0);
        msUntilAWrite();

        cluster.others(b).forEach(id -> b.refuse(cluster.node(id)));

        assertThat(msUntilAWrite()).isGreaterThan(1_400);
    }

    @Test
    void slowResponsesConfirmReads() {
        start(3);
        cluster.others(a).forEach(id -> cluster.world.rule(id, a.id, new SimWorld.Rule(0, 200 * MS, false)));
        cluster.world.runFor(SECOND);
        AtomicBoolean served = new AtomicBoolean();

        a.barrier(0, () -> served.set(true), _ -> {});

        cluster.world.runFor(2 * SECOND);
        assertThat(served).isTrue();
        assertThat(b.group(0).stalenessMs()).isLessThan(1_000);
    }

    @Test
    void requestsAfterAFailedDialRestartThePromiseToALease() {
        start(3);
        a.statesLease = true;
        cluster.world.runFor(SECOND);
        assertReads(20);
        int term = term(a);

        for (int i = 0; i < 200; i++) {
            List.of(b, c).forEach(follower -> follower.dialFailed(a));
            assertReads(20);
        }

        assertThat(term(b)).isEqualTo(term);
    }

    @Test
    void oneRefusedFollowerDeposesNoLeader() {
        start(3);
        int term = term(a);

        a.refuse(b);
        cluster.world.runFor(5 * SECOND);
        cluster.world.heal();

        assertWrites(2);
        assertThat(term(b)).isEqualTo(term);
    }

    @Test
    void readsContinueWhileAllSyncsAreSlow() {
        start(3);
        cluster.nodes().forEach(node -> node.syncDelayNanos = 400 * MS);
        assertReads(20);

        for (int i = 0; i < 30; i++) {
            cluster.submit(0);
            assertReads(100);
        }

        assertThat(b.group(0).stalenessMs()).isLessThan(2_000);
    }

    @Test
    void aLoneReadDoesNotWaitForASync() {
        start(3);
        cluster.nodes().forEach(node -> node.syncDelayNanos = 400 * MS);
        cluster.submit(0);
        cluster.world.runFor(170 * MS);
        AtomicBoolean served = new AtomicBoolean();

        a.barrier(0, () -> served.set(true), _ -> {});
        cluster.world.runFor(10 * MS);

        assertThat(served).isTrue();
    }

    @Test
    void anIdleLeaderSendsOnlyHeartbeats() {
        start(3);
        int before = cluster.world.delivered(a.id, b.id);

        cluster.world.runFor(10 * SECOND);

        assertThat(cluster.world.delivered(a.id, b.id) - before).isEqualTo(40);
        assertThat(b.group(0).stalenessMs()).isLessThan(510);
    }

    @Test
    void aFollowerOfAReplacedLeaderDoesNotClaimToBeFresh() {
        start(5);
        for (SimNode other : cluster.nodes()) {
            if (other != a && other != b) {
                a.refuse(other);
                cluster.world.isolate(b.id, Set.of(other.id));
            }
        }

        msUntilAWrite();
        cluster.world.runFor(700 * MS);

        assertThat(b.group(0).stalenessMs()).isGreaterThan(700);
        assertThat(a.group(0).stalenessMs()).isGreaterThan(700);
    }

    /** Reads on A every 10 ms. */
    private void assertReads(int ms) {
        for (int i = 0; i < ms; i += 10) {
            assertThat(a.servesRead(0)).isTrue();
        }
    }

    private long msUntilAWrite() {
        long submitted = cluster.submittedCount();
        long ms = 0;
        for (; !cluster.hasAcknowledgedAfter(0, submitted); ms += 5) {
            assertThat(ms).as("no write").isLessThan(5_000);
            cluster.submit(0);
            cluster.world.runFor(5 * MS);
        }
        return ms;
    }
}
