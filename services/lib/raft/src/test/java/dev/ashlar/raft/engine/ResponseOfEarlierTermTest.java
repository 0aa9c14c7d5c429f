package dev.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.microraft.RaftEndpoint;
import io.microraft.impl.state.RaftState;
import io.microraft.model.message.RaftMessage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import dev.ashlar.raft.transport.PeerPromise;
import dev.ashlar.raft.wire.Endpoint;
import dev.ashlar.raft.wire.Envelope;
import dev.ashlar.raft.wire.LeaseRenewal;
import dev.ashlar.raft.wire.Models;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A leader is elected again, and gets a late response of its earlier term. That response confirms no read, whatever it
 * echoes (S2).
 */
class ResponseOfEarlierTermTest extends SimClusterTest {
    @ParameterizedTest
    @EnumSource
    void onlyAResponseOfThisTermConfirmsARead(Answer kind) {
        cluster = new SimCluster(3, 3, 1, 1_000, directory);
        cluster.startAll();
        cluster.world.runFor(4 * SECOND);
        SimNode leader = cluster.leader(0).orElseThrow();
        cluster.world.isolate(leader.id, Set.copyOf(cluster.others(leader)));
        List<String> told = new ArrayList<>();
        leader.barrier(0, () -> told.add("ready"), failure -> told.add("failed"));
        cluster.world.runFor(1);
        int term = leader.group(0).node().state().term();
        answer(leader, kind, term - 1);
        assertThat(told).isEmpty();
        answer(leader, Answer.CONFIRMATION, term);
        assertThat(told).containsExactly("ready");
    }

    private void answer(SimNode leader, Answer kind, int term) {
        RaftReplica group = leader.group(0);
        RaftEndpoint from = group.node().state().remoteMembers().iterator().next();
        group.receive(
                new Envelope(
                        0,
                        Endpoint.memberOf(from).replicaId(),
                        group.local().replicaId(),
                        1,
                        group.confirmations().stamp()),
                kind.of(from, term, group.node().state()),
                new PeerPromise(VotePromise.DEFAULT_NANOS, false));
        leader.submit(0, new SimCommand(Long.MAX_VALUE, () -> {}, failure -> {}));
        cluster.world.runFor(1);
    }

    /** Kinds of responses of a follower, with the number of MicroRaft's own open query. */
    enum Answer {
        CONFIRMATION {
            @Override
            RaftMessage of(RaftEndpoint from, int term, RaftState raft) {
                return new LeaseRenewal(0, from, term, true);
            }
        },
        SUCCESS {
            @Override
            RaftMessage of(RaftEndpoint from, int term, RaftState raft) {
                return new Models()
                        .createAppendEntriesSuccessResponseBuilder()
                        .setGroupId(raft.groupId())
                        .setSender(from)
                        .setTerm(term)
                        .setLastLogIndex(raft.commitIndex())
                        .setQuerySequenceNumber(question(raft))
                        .setFlowControlSequenceNumber(0)
                        .build();
            }
        },
        REFUSAL {
            @Override
            RaftMessage of(RaftEndpoint from, int term, RaftState raft) {
                return new Models()
                        .createAppendEntriesFailureResponseBuilder()
                        .setGroupId(raft.groupId())
                        .setSender(from)
                        .setTerm(term)
                        .setExpectedNextIndex(raft.commitIndex() + 1)
                        .setQuerySequenceNumber(question(raft))
                        .setFlowControlSequenceNumber(0)
                        .build();
            }
        },
        SNAPSHOT {
            @Override
            RaftMessage of(RaftEndpoint from, int term, RaftState raft) {
                return new Models()
                        .createInstallSnapshotResponseBuilder()
                        .setGroupId(raft.groupId())
                        .setSender(from)
                        .setTerm(term)
                        .setSnapshotIndex(0)
                        .setRequestedSnapshotChunkIndex(0)
                        .setQuerySequenceNumber(question(raft))
                        .setFlowControlSequenceNumber(0)
                        .build();
            }
        };

        abstract RaftMessage of(RaftEndpoint from, int term, RaftState raft);

        private static long question(RaftState raft) {
            return raft.leaderState().queryState().querySequenceNumber();
        }
    }
}
