package dev.ashlar.raft.engine;

import java.util.List;

import org.junit.jupiter.api.Test;

import dev.ashlar.raft.transport.PeerPromise;
import dev.ashlar.raft.wire.Endpoint;
import dev.ashlar.raft.wire.Envelope;
import dev.ashlar.raft.wire.LeaseRenewal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Negative controls for the checks of every simulation, and the reason for an exemption from them. */
class SimChecksTest extends SimScenarioTest {
    @Test
    void aRefusedCommandThatIsAppliedIsCaught() {
        start(3);
        cluster.unknownOutcomesAreRefusals = true;
        List.of(b, c).forEach(follower -> cluster.world.rule(follower.id, a.id, SimWorld.Rule.CUT));

        cluster.submit(0);
        cluster.world.runFor(10 * SECOND);
        cluster.world.heal();
        cluster.world.runFor(5 * SECOND);

        assertThatThrownBy(cluster::checkConverged).hasMessageContaining("applied the refused command");
    }

    @Test
    void anExceptionThatMicroRaftSwallowsIsCaught() {
        start(3);

        b.engine().post(() -> b.group(0).node().send(null, renewalOfA()));

        assertThatThrownBy(() -> cluster.world.runFor(SECOND))
                .hasMessageContaining("swallowed java.lang.NullPointerException");
    }

    @Test
    void anEchoFromTheFutureIsCaught() {
        start(3);
        Envelope envelope = new Envelope(
                0, cluster.member(a.id).replicaId(), cluster.member(b.id).replicaId(), 3_600 * SECOND, 0);

        b.group(0).receive(envelope, renewalOfA(), new PeerPromise(VotePromise.DEFAULT_NANOS, false));

        assertThatThrownBy(() -> cluster.world.runFor(SECOND)).hasMessageContaining("an echo from the future");
    }

    /** A sole voter commits the empty first entry of its term before the sync. Here its state flushes that entry. */
    @Test
    void aSoleVoterLosesNoWriteWithTheFirstEntryOfItsTerm() {
        cluster = new SimCluster(7, 1, 1, 1_000, directory);
        cluster.startAll();
        a = cluster.nodes().getFirst();
        assertWrites(4);

        for (int round = 0; round < 3; round++) {
            cluster.world.runFor(SECOND);
            long durable = a.replica(0).raft().commitIndex();
            a.kill();
            a.diskHangs();
            a.start();
            until(() -> a.state(0).appliedIndex() > durable);
            cluster.submit(0);
            cluster.world.runFor(5 * SECOND);
            a.state(0).flush();
            assertThat(a.state(0).durableIndex()).as("setup").isEqualTo(durable + 1);
            a.kill();
            a.start();
            assertWrites(3);
        }

        cluster.checkConverged();
    }

    @Test
    void aSoleVoterAppendsAPromotionAndCrashesBeforeItsTermIsDurable() {
        cluster = new SimCluster(7, 2, 1, 1_000, directory);
        a = cluster.nodes().getFirst();
        cluster.learner = cluster.nodes().getLast().id;
        cluster.startAll();
        assertWrites(2);
        SimRaftInvariants invariants = new SimRaftInvariants(cluster);
        a.kill();
        a.diskHangs();
        a.start();
        until(() -> a.group(0).leads());
        var unused = a.promote(0, cluster.member(cluster.learner));
        until(() -> a.replica(0).raft().votingMemberCount() == 2);
        invariants.check();

        a.kill();
        a.start();

        invariants.check();
        assertWrites(3);
        cluster.world.runFor(SECOND);
        cluster.checkConverged();
    }

    private LeaseRenewal renewalOfA() {
        return new LeaseRenewal(0, new Endpoint(cluster.member(a.id)), term(a), false);
    }
}
