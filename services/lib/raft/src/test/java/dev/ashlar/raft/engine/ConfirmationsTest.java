package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

import io.microraft.model.message.RaftMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.raft.Command;
import dev.ashlar.raft.Scope;
import dev.ashlar.raft.transport.PeerPromise;
import dev.ashlar.raft.wire.Endpoint;
import dev.ashlar.raft.wire.Envelope;
import dev.ashlar.raft.wire.LeaseRenewal;
import dev.ashlar.raft.wire.ReadIndex;

import static org.assertj.core.api.Assertions.assertThat;

/** Which evidence confirms a read. {@link SimCluster#read} checks what a confirmed read finds. */
class ConfirmationsTest extends SimScenarioTest {
    private static final long MS = 1_000_000;

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5, 6, 7})
    void aLeaderThatWasSuspendedWithItsClockServesNoStaleRead(int voters) {
        start(voters);
        assertThat(a.servesRead(0)).isTrue();
        a.freeze();
        cluster.world.isolate(a.id, cluster.others(a));
        assertWrites(5);

        AtomicBoolean served = read(a);
        a.resume();
        cluster.world.runFor(SECOND);

        assertThat(a.group(0).leads()).as("setup").isTrue();
        assertThat(served).isFalse();
    }

    /** Every message takes 100 ms, so that round trips can be counted. */
    @ParameterizedTest
    @CsvSource({"1, 0, 0", "2, 1, 1", "3, 1, 1", "4, 1, 1", "5, 1, 2", "6, 1, 2", "7, 1, 2"})
    void aReadTakesTheRoundTripsOfTheManual(int voters, int atLeader, int atFollower) {
        cluster = new SimCluster(7, voters, 1, 1_000, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        for (SimNode from : cluster.nodes()) {
            cluster.others(from).forEach(to -> cluster.world.rule(from.id, to, SimWorld.Rule.slow(0, 100 * MS)));
        }
        cluster.world.runFor(SECOND);

        assertThat(roundTrips(cluster.leader(0).orElseThrow())).isEqualTo(atLeader);
        if (voters > 1) {
            assertThat(roundTrips(cluster.follower(0))).isEqualTo(atFollower);
        }
    }

    private long roundTrips(SimNode node) {
        long began = cluster.world.now();
        until(read(node)::get);
        return (cluster.world.now() - began) / (200 * MS);
    }

    @Test
    void readsThatArriveTogetherShareOneRequest() {
        start(3);
        int before = cluster.world.delivered(a.id, b.id);

        List<AtomicBoolean> reads = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            reads.add(read(a));
        }
        cluster.world.runFor(10 * MS);

        assertThat(reads).allMatch(AtomicBoolean::get);
        // A heartbeat may be sent meanwhile.
        assertThat(cluster.world.delivered(a.id, b.id) - before).isBetween(1, 2);
    }

    @Test
    void aLostRequestIsRepeated() {
        start(3);
        c.kill();
        cluster.world.rule(a.id, b.id, SimWorld.Rule.CUT);
        AtomicBoolean served = read(a);
        cluster.world.runFor(10 * MS);

        cluster.world.heal();
        cluster.world.runFor(300 * MS);

        assertThat(served).isTrue();
    }

    @Test
    void aQuestionOfThisTermConfirmsOnlyItsOwnReads() {
        start(3);
        cluster.others(a).forEach(id -> cluster.world.rule(id, a.id, SimWorld.Rule.CUT));
        AtomicBoolean served = read(a);
        cluster.world.runFor(10 * MS);

        assertThat(isAnsweredAtOnce(b, term(a))).isTrue();
        assertThat(served).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void aQuestionOfAnotherTermConfirmsNothing(int difference) {
        start(3);
        cluster.others(a).forEach(id -> cluster.world.rule(id, a.id, SimWorld.Rule.CUT));
        read(a);
        cluster.world.runFor(10 * MS);

        assertThat(isAnsweredAtOnce(b, term(a) + difference)).isFalse();
    }

    /** A confirmation request must be in flight already, so that the only message can be the answer. */
    private boolean isAnsweredAtOnce(SimNode asker, int term) {
        int heartbeats = cluster.world.delivered(a.id, asker.id);
        until(() -> cluster.world.delivered(a.id, asker.id) > heartbeats);
        cluster.world.runFor(10 * MS);
        int before = cluster.world.delivered(a.id, asker.id);
        inject(asker, new ReadIndex.Question(0, endpoint(asker), term, 1), 0);
        cluster.world.runFor(10 * MS);
        return cluster.world.delivered(a.id, asker.id) > before;
    }

    @Test
    void theEchoOfAnEarlierRequestConfirmsNothing() {
        start(3);
        assertThat(a.servesRead(0)).isTrue();
        long earlier = a.group(0).confirmations().stamp();
        cluster.world.isolate(a.id, cluster.others(a));
        AtomicBoolean served = read(a);
        cluster.world.runFor(10 * MS);

        inject(b, new LeaseRenewal(0, endpoint(b), term(a), true), earlier);
        assertThat(served).isFalse();

        inject(
                b,
                new LeaseRenewal(0, endpoint(b), term(a), true),
                a.group(0).confirmations().stamp());
        assertThat(served).isTrue();
    }

    @Test
    void aLearnerConfirmsNothing() {
        cluster = new SimCluster(7, 4, 1, 1_000, directory);
        SimNode learner = cluster.nodes().getLast();
        cluster.learner = learner.id;
        begin();

        cluster.world.isolate(a.id, Set.of(b.id, c.id));

        assertThat(a.servesRead(0)).isFalse();
        assertThat(isAnsweredAtOnce(learner, term(a))).isFalse();
    }

    @Test
    void halfOfFourVotersConfirmUnlessTheMembersChange() {
        cluster = new SimCluster(7, 5, 1, 1_000, directory);
        SimNode learner = cluster.nodes().getLast();
        cluster.learner = learner.id;
        begin();
        cluster.nodes().stream().filter(node -> node != a && node != b).forEach(SimNode::kill);
        assertThat(a.servesRead(0)).isTrue();

        var removal = a.remove(0, cluster.member(learner.id));
        cluster.world.runFor(100 * MS);

        assertThat(removal).as("setup").isNotDone();
        assertThat(a.servesRead(0)).isFalse();
    }

    /** B lacks the news that A has committed the last write, and its first entry waits for the disks. */
    @Test
    void aReadWaitsForTheFirstEntryOfTheTerm() {
        start(3);
        cluster.submit(0);
        until(() -> cluster.acknowledgedCount() == 1);
        a.crash();
        until(() -> b.group(0).leads() || c.group(0).leads());
        SimNode next = b.group(0).leads() ? b : c;
        List.of(b, c).forEach(SimNode::diskHangs);

        AtomicBoolean served = read(next);
        cluster.world.runFor(SECOND / 2);
        assertThat(next.group(0).servingTerm()).isZero();
        assertThat(served).isFalse();

        List.of(b, c).forEach(SimNode::diskAnswers);
        cluster.world.runFor(SECOND / 2);
        assertThat(served).isTrue();
    }

    @Test
    void aCommandThatWasCheckedInAnEarlierTermIsRefused() {
        start(3);
        int checkedIn = a.group(0).servingTerm();
        assertThat(outcome(checkedIn, 1_001)).isEqualTo("applied");
        var unused = a.transfer(0, cluster.member(b.id));
        cluster.world.runFor(SECOND);
        unused = b.transfer(0, cluster.member(a.id));
        cluster.world.runFor(SECOND);

        assertThat(outcome(checkedIn, 1_002)).isEqualTo("NOT_LEADER");
        assertThat(outcome(a.group(0).servingTerm(), 1_003)).isEqualTo("applied");
        assertThat(a.state(0).applied()).containsExactly(1_001L, 1_003L);
    }

    private String outcome(int term, long number) {
        List<Command.Failure> failures = new ArrayList<>();
        a.submit(0, new SimCommand(number, 0, term, () -> {}, failures::add));
        cluster.world.runFor(SECOND / 2);
        return a.state(0).applied().contains(number)
                ? "applied"
                : failures.getFirst().name();
    }

    @Test
    void theStalenessOfALeaderCountsFromItsRequests() {
        start(3);

        cluster.others(a).forEach(id -> cluster.world.rule(id, a.id, SimWorld.Rule.slow(0, SECOND / 2)));
        cluster.world.runFor(3 * SECOND);

        for (int ms = 0; ms < 1_000; ms += 10) {
            cluster.world.runFor(10 * MS);
            assertThat(a.group(0).stalenessMs()).isBetween(500L, 1_100L);
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 260, 510", "5, 260, 760"})
    void anIdleGroupStaysFresh(int voters, long leaderMs, long followerMs) {
        start(voters);

        for (int ms = 0; ms < 1_000; ms += 10) {
            cluster.world.runFor(10 * MS);
            assertThat(a.group(0).stalenessMs()).isLessThan(leaderMs);
            assertThat(b.group(0).stalenessMs()).isLessThan(followerMs);
        }
    }

    private static AtomicBoolean read(SimNode node) {
        AtomicBoolean served = new AtomicBoolean();
        node.barrier(0, Scope.NONE, () -> served.set(true), _ -> {});
        return served;
    }

    private Endpoint endpoint(SimNode node) {
        return new Endpoint(cluster.member(node.id));
    }

    private void inject(SimNode from, RaftMessage message, long echo) {
        Envelope envelope = new Envelope(
                0, cluster.member(from.id).replicaId(), cluster.member(a.id).replicaId(), 1, echo);
        a.engine().post(() -> a.group(0).receive(envelope, message, new PeerPromise(SECOND, true, false)));
        cluster.world.runFor(1);
    }
}
