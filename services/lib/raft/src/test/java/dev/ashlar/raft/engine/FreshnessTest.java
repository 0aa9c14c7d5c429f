package dev.ashlar.raft.engine;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.microraft.RaftEndpoint;
import io.microraft.impl.state.RaftState;
import org.junit.jupiter.api.Test;

import dev.ashlar.raft.Member;
import dev.ashlar.raft.transport.PeerPromise;
import dev.ashlar.raft.wire.Endpoint;
import dev.ashlar.raft.wire.Envelope;
import dev.ashlar.raft.wire.Models;

import static org.assertj.core.api.Assertions.assertThat;

/** Staleness bounds of replicas that may be cut off. */
class FreshnessTest extends SimClusterTest {
    /** The leader still echoes the time of the previous process, whose machine had a longer uptime. */
    @Test
    void anEchoedTimeInTheFutureIsIgnored() {
        cluster = new SimCluster(7, 3, 1, 1_000, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        SimNode follower = cluster.follower(0);
        RaftReplica group = follower.group(0);
        RaftState raft = group.node().state();
        RaftEndpoint from = raft.leader();
        Member sender = Endpoint.memberOf(from);
        assertThat(group.stalenessMs()).isLessThan(1_000);
        cluster.world.isolate(follower.id, cluster.others(follower));
        long tomorrow = cluster.world.now() + 86_400 * SECOND;
        group.receive(
                new Envelope(0, sender.replicaId(), group.local().replicaId(), 1, tomorrow),
                new Models()
                        .createAppendEntriesRequestBuilder()
                        .setGroupId(raft.groupId())
                        .setSender(from)
                        .setTerm(raft.term())
                        .setPreviousLogTerm(raft.log().lastLogOrSnapshotEntry().getTerm())
                        .setPreviousLogIndex(raft.log().lastLogOrSnapshotIndex())
                        .setLogEntries(List.of())
                        .setCommitIndex(raft.commitIndex())
                        .setQuerySequenceNumber(0)
                        .setFlowControlSequenceNumber(0)
                        .build(),
                new PeerPromise(VotePromise.DEFAULT_NANOS, false));
        cluster.world.runFor(10 * SECOND);
        assertThat(group.stalenessMs()).isGreaterThan(5_000);
    }

    @Test
    void aReplicaThatAlwaysLagsALittleStaysFresh() {
        cluster = new SimCluster(7, 3, 1, 1_000, directory);
        Freshness freshness = new Freshness(0);

        for (long index = 1; index <= 100; index++) {
            freshness.heard(index * SECOND, index, index * SECOND);
            freshness.visible(index - 1);
        }

        assertThat(freshness.ageMs(100 * SECOND)).isBetween(1_000L, 2_000L);
    }

    /** MicroRaft counts the responses of a learner when it checks the quorum of a leader. */
    @Test
    void aLeaderThatOnlyReachesALearnerStepsDown() {
        cluster = new SimCluster(7, 4, 1, 1_000, directory);
        SimNode learner = cluster.nodes().getLast();
        cluster.learner = learner.id;
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        SimNode leader = cluster.leader(0).orElseThrow();
        assertThat(learner.group(0).stalenessMs()).isLessThan(1_000);
        Set<String> others = new HashSet<>(cluster.others(leader));
        others.remove(learner.id);
        cluster.world.isolate(leader.id, others);
        cluster.world.isolate(learner.id, others);
        cluster.world.runFor(10 * SECOND);
        assertThat(leader.group(0).leads()).isFalse();
        assertThat(learner.group(0).stalenessMs()).isGreaterThan(5_000);
    }
}
