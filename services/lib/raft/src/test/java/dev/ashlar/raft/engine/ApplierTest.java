package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.raft.Command;
import dev.ashlar.raft.Scope;

import static org.assertj.core.api.Assertions.assertThat;

/** A group whose apply thread is slow, hangs or fails. */
class ApplierTest extends SimClusterTest {
    private static final int HEAVY = 1_000;

    private final List<Object> outcomes = new ArrayList<>();
    private SimNode leader;

    @BeforeEach
    void start() {
        cluster = new SimCluster(3, 3, 1, 16, directory);
        cluster.heavyEvery = HEAVY;
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        leader = cluster.leader(0).orElseThrow();
    }

    @Test
    void aLongEntryCausesNoElectionAndDelaysOnlyTheReadsOfItsScope() {
        int term = leader.group(0).status().term();
        int busy = SimState.scopeOf(HEAVY);
        int quiet = SimState.scopeOf(HEAVY + 1);
        cluster.nodes().forEach(node -> node.applyThread().hangs(true));

        submit(HEAVY);
        leader.barrier(0, busy, () -> outcomes.add("busy read"), outcomes::add);
        leader.barrier(0, quiet, () -> outcomes.add("quiet read"), outcomes::add);
        cluster.world.runFor(6 * SECOND);

        assertThat(outcomes).containsExactly("quiet read");
        assertThat(leader.servesRead(0, quiet)).isTrue();
        assertThat(leader.servesRead(0, busy)).isFalse();
        assertThat(leader.servesRead(0, Scope.ALL)).isFalse();

        cluster.nodes().forEach(node -> node.applyThread().hangs(false));
        cluster.world.runFor(SECOND);

        assertThat(outcomes).containsExactly("quiet read", HEAVY, "busy read");
        assertThat(leader.group(0).status().term()).isEqualTo(term);
    }

    @Test
    void aLeaderIsStaleInTheScopeOfAnEntryThatOnlyItsFollowersShow() {
        int busy = SimState.scopeOf(HEAVY);
        leader.applyThread().hangs(true);

        submit(HEAVY);
        assertThat(cluster.follower(0).state(0).applied()).contains((long) HEAVY);
        cluster.world.runFor(3 * SECOND);

        assertThat(leader.group(0).stalenessMs(busy)).isBetween(3_000L, 4_000L);
        assertThat(leader.servesRead(0, SimState.scopeOf(HEAVY + 1))).isTrue();
        assertThat(leader.group(0).stalenessMs(SimState.scopeOf(HEAVY + 1))).isLessThan(12);

        leader.applyThread().hangs(false);
        cluster.world.runFor(SECOND);

        assertThat(leader.servesRead(0, busy)).isTrue();
        assertThat(leader.group(0).stalenessMs(busy)).isLessThan(12);
    }

    @Test
    void aLeaderWhoseThreadHangsHandsOverAndFailsItsReads() {
        leader.applyThread().hangs(true);

        submit(HEAVY);
        leader.barrier(0, () -> outcomes.add("read"), outcomes::add);
        cluster.world.runFor(Applier.HANGS_AFTER_NANOS + 3 * SECOND);
        cluster.submit(0);
        cluster.world.runFor(SECOND);

        assertThat(cluster.leader(0).orElseThrow()).isNotSameAs(leader);
        assertThat(cluster.acknowledgedCount()).isEqualTo(1);
        assertThat(outcomes).containsExactly(Command.Failure.NOT_LEADER);
    }

    @Test
    void aNewLeaderAdmitsNothingBeforeItShowsTheEntriesOfEarlierTerms() {
        SimNode next = cluster.follower(0);
        next.applyThread().hangs(true);
        submit(HEAVY);

        var unused = leader.transfer(0, cluster.member(next.id));
        cluster.world.runFor(SECOND);
        next.barrier(0, Scope.NONE, () -> outcomes.add("admitted"), outcomes::add);
        cluster.world.runFor(SECOND);

        assertThat(next.group(0).servingTerm()).isZero();
        assertThat(outcomes).containsExactly(HEAVY);

        next.applyThread().hangs(false);
        cluster.world.runFor(SECOND);

        assertThat(outcomes).containsExactly(HEAVY, "admitted");
    }

    @Test
    void aFollowerWithAFullBacklogAcceptsNoEntriesAndCatchesUpLater() {
        SimNode follower = cluster.follower(0);
        follower.applyThread().hangs(true);

        submit(HEAVY);
        for (int i = 1; i <= 3 * Applier.FULL_ENTRIES; i++) {
            submit(i);
        }

        assertThat(follower.group(0).status().lastIndex()).isLessThan(2L * Applier.FULL_ENTRIES);
        assertThat(follower.group(0).stalenessMs()).isGreaterThan(10_000);

        follower.applyThread().hangs(false);
        cluster.world.runFor(10 * SECOND);

        cluster.checkConverged();
    }

    @Test
    void aStoppedReplicaIsReleasedAfterItsJobAndReportsEveryOutcome() {
        Applier applier = leader.group(0).applier();
        leader.applyThread().hangs(true);
        submit(HEAVY);
        submit(1);

        leader.destroy(0);
        applier.whenReleased(() -> outcomes.add("released"));
        assertThat(outcomes).isEmpty();
        leader.applyThread().hangs(false);
        cluster.world.runFor(SECOND);

        assertThat(outcomes).containsExactly(HEAVY, Command.Failure.UNKNOWN, "released");
    }

    @Test
    void aFailureOnTheThreadStopsTheReplica() {
        leader.state(0).damage();

        submit(HEAVY);

        assertThat(leader.group(0).fault()).contains("a block is not what was written");
        assertThat(outcomes).containsExactly(Command.Failure.UNKNOWN);
    }

    @Test
    void aFailureOnTheEngineThreadIsReportedOnce() {
        leader.state(0).damage();

        submit(1);

        assertThat(outcomes).containsExactly(Command.Failure.UNKNOWN);
    }

    @Test
    void aHeavyEntryIsWrittenOnceTheDiskHasSpace() {
        leader.state(0).diskFull(true);
        submit(HEAVY);
        assertThat(outcomes).isEmpty();

        leader.state(0).diskFull(false);
        cluster.world.runFor(SECOND);

        assertThat(outcomes).containsExactly(HEAVY);
        cluster.checkConverged();
    }

    private void submit(int number) {
        leader.submit(0, new SimCommand(number, () -> outcomes.add(number), outcomes::add));
        cluster.world.runFor(SECOND / 3);
    }
}
