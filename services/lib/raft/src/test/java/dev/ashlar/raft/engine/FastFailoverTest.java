package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Early elections and the short lease. The invariants of {@link SimCluster} would find a stale read. */
class FastFailoverTest extends SimScenarioTest {
    private static final long MS = 1_000_000;

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5})
    void writesResumeSoonAfterACrash(int voters) {
        start(voters);
        for (int round = 0; round < 10; round++) {
            SimNode leader = cluster.leader(0).orElseThrow();
            int term = term(leader);
            msUntilAWrite();

            leader.crash();

            assertThat(msUntilAWrite()).isBetween(190L, 450L);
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
        start(3);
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
        List.of(b, c).forEach(node -> node.engine().onNewLeader(_ -> serves.add(b.holdsLease(0) || c.holdsLease(0))));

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
    }

    @Test
    void aLeaderWithALongLeaseKeepsTheLongPromise() {
        start(3);
        b.kill();
        b.shortLease = false;
        b.start();
        cluster.world.runFor(3 * SECOND);
        var unused = a.transfer(0, cluster.member(b.id));
        until(() -> b.group(0).leaseValid());
        msUntilAWrite();

        cluster.others(b).forEach(id -> b.refuse(cluster.node(id)));

        assertThat(msUntilAWrite()).isGreaterThan(1_400);
    }

    @Test
    void votersWithAShorterTimeoutShortenTheLease() {
        start(3);
        for (SimNode voter : List.of(b, c)) {
            voter.kill();
            voter.timing = new Timing(100, 600);
            voter.start();
            cluster.world.runFor(3 * SECOND);
        }
        msUntilAWrite();
        assertThat(a.holdsLease(0)).as("setup").isTrue();

        cluster.others(a).forEach(id -> a.refuse(cluster.node(id)));
        cluster.world.runFor(70 * MS);

        assertThat(a.holdsLease(0)).isFalse();
    }

    @Test
    void responsesThatAreSlowerThanTheLeaseLeaveTheReadIndex() {
        start(3);
        cluster.others(a).forEach(id -> cluster.world.rule(id, a.id, new SimWorld.Rule(0, 200 * MS, false)));
        cluster.world.runFor(SECOND);
        AtomicBoolean served = new AtomicBoolean();

        a.barrier(0, () -> served.set(true), _ -> {});

        assertThat(msWithoutLease(2_000)).isEqualTo(2_000);
        assertThat(served).isTrue();
        assertThat(b.group(0).stalenessMs()).isLessThan(1_000);
    }

    @Test
    void renewalsAfterAFailedDialRestartThePromise() {
        start(3);
        int term = term(a);

        for (int i = 0; i < 200; i++) {
            List.of(b, c).forEach(follower -> follower.dialFailed(a));
            msWithoutLease(20);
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
    void readsKeepTheLeaseWhileAllSyncsAreSlow() {
        start(3);
        cluster.nodes().forEach(node -> node.syncDelayNanos = 400 * MS);
        msWithoutLease(20);

        for (int i = 0; i < 30; i++) {
            cluster.submit(0);
            assertThat(msWithoutLease(100)).isZero();
        }

        assertThat(b.group(0).stalenessMs()).isLessThan(2_000);
    }

    @Test
    void aLoneReadDoesNotWaitForASync() {
        start(3);
        cluster.nodes().forEach(node -> node.syncDelayNanos = 400 * MS);
        cluster.submit(0);
        cluster.world.runFor(170 * MS);
        assertThat(a.holdsLease(0)).as("setup").isFalse();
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

    /** Reads on A each millisecond. */
    private int msWithoutLease(int ms) {
        int without = 0;
        for (int i = 0; i < ms; i++) {
            without += a.group(0).leaseValid() ? 0 : 1;
            cluster.world.runFor(MS);
        }
        return without;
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
