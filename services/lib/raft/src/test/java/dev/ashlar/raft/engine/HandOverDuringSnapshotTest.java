package dev.ashlar.raft.engine;

import io.microraft.impl.state.RaftState;
import io.microraft.model.message.RaftMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.raft.transport.PeerPromise;
import dev.ashlar.raft.wire.Endpoint;
import dev.ashlar.raft.wire.Envelope;
import dev.ashlar.raft.wire.LeaseRenewal;
import dev.ashlar.raft.wire.Models;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A hands over to B while C catches up by a snapshot. Regression: A still sent the requested chunk, and C acknowledged it
 * to B with the clock of A's machine, which extended B's lease by the difference of the uptimes (S2).
 */
class HandOverDuringSnapshotTest extends SimScenarioTest {
    private static final long MS = 1_000_000;
    private static final long DAY = 86_400 * SECOND;

    @Test
    void theNewLeaderServesNoStaleRead() {
        startWithCAboutToInstall();
        cluster.world.rule(c.id, b.id, SimWorld.Rule.slow(0, 100 * MS));
        handOverWhileCRequestsTheChunk(100 * MS);
        cluster.world.runFor(SECOND);
        cluster.world.heal();
        cluster.world.runFor(10 * SECOND);
        assertThat(cluster.leader(0)).as("setup").contains(b);

        b.pause();
        cluster.world.isolate(b.id, cluster.others(b));
        assertWrites(10);
        b.resume();

        assertThat(b.servesRead(0)).isFalse();
    }

    @Test
    void aLateRequestForTheChunkBringsNoHeartbeat() {
        startWithCAboutToInstall();

        handOverWhileCRequestsTheChunk(SECOND);

        until(() -> b.group(0).leads() && term(c) == term(b));
        for (int ms = 0; ms < 2_000; ms++) {
            cluster.world.runFor(MS);
            assertThat(c.group(0).status().leader().orElse(null)).isNotEqualTo(cluster.member(a.id));
        }
    }

    @Test
    void theChunkOfAFollowerIsNoHeartbeat() {
        start(3);
        assertWrites(1);
        b.group(0).shrinkLog(0);
        assertWrites(1);
        RaftState raft = b.group(0).node().state();
        long dropped = c.pulse().droppedMessages();

        b.group(0).node().sendSnapshotChunk(endpoint(c), raft.log().snapshotIndex(), 0);

        for (int step = 0; step < 100; step++) {
            cluster.world.runFor(MS / 10);
            assertThat(c.group(0).node().state().leader()).isEqualTo(endpoint(a));
        }
        assertThat(c.pulse().droppedMessages()).isEqualTo(dropped + 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEchoFromTheFutureConfirmsNothing(boolean isRenewal) {
        start(3);
        cluster.world.isolate(a.id, cluster.others(a));
        assertThat(a.servesRead(0)).as("setup").isFalse();
        RaftMessage response = isRenewal
                ? new LeaseRenewal(0, endpoint(c), term(a), true)
                : new Models()
                        .createAppendEntriesSuccessResponseBuilder()
                        .setGroupId(0)
                        .setSender(endpoint(c))
                        .setTerm(term(a))
                        .build();
        Envelope envelope = new Envelope(
                0, cluster.member(c.id).replicaId(), cluster.member(a.id).replicaId(), 1, DAY);

        a.group(0).receive(envelope, response, new PeerPromise(VotePromise.DEFAULT_NANOS, false));

        cluster.world.runFor(SECOND / 2);
        assertThat(a.group(0).stalenessMs()).isGreaterThanOrEqualTo(500);
        assertThat(a.servesRead(0)).isFalse();
    }

    private Endpoint endpoint(SimNode node) {
        return new Endpoint(cluster.member(node.id));
    }

    private void handOverWhileCRequestsTheChunk(long delayNanos) {
        cluster.world.rule(c.id, a.id, SimWorld.Rule.slow(0, delayNanos));
        int sent = cluster.world.delivered(c.id, a.id);
        until(() -> cluster.world.delivered(c.id, a.id) > sent);
        var unused = a.transfer(0, cluster.member(b.id));
    }

    /** A's machine has been up for a day longer than the others. C has the files of A's snapshot, and their mark. */
    private void startWithCAboutToInstall() {
        cluster = new SimCluster(7, 3, 1, 100, directory);
        begin();
        a.kill();
        a.uptimeNanos = DAY;
        a.start();
        cluster.world.runFor(5 * SECOND);
        var unused = cluster.leader(0).orElseThrow().transfer(0, cluster.member(a.id));
        cluster.world.runFor(SECOND);
        c.kill();
        assertWrites(12);
        c.start();
        until(() -> c.group(0).groupState().stagedIndex() > 0);
        long sync = c.engine().syncNumber();
        until(() -> c.hasSynced(sync));
        assertThat(cluster.leader(0)).as("setup").contains(a);
    }
}
