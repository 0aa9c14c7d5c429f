package dev.ashlar.raft.engine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftRole;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.model.impl.log.DefaultRaftGroupMembersViewOrBuilder;
import io.microraft.model.impl.log.DefaultSnapshotEntryOrBuilder;
import io.microraft.model.impl.persistence.DefaultRaftEndpointPersistentStateOrBuilder;
import io.microraft.model.impl.persistence.DefaultRaftTermPersistentStateOrBuilder;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.persistence.RestoredRaftState;
import io.microraft.statemachine.StateMachine;
import io.microraft.transport.Transport;
import org.junit.jupiter.api.Test;

import dev.ashlar.raft.Command;
import dev.ashlar.raft.GroupStatus;
import dev.ashlar.raft.Member;
import dev.ashlar.raft.wire.Codec;
import dev.ashlar.raft.wire.Endpoint;
import dev.ashlar.raft.wire.Models;
import dev.ashlar.raft.wire.Operation;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Former leader with unacknowledged entries. The leader of term 1 crashed with a snapshot at index 10 and entries 11
 * and 12, which nobody acknowledged. The leader of term 2 has an entry of its own at 11.
 */
class FormerLeaderWithUnacknowledgedTailTest {
    private static final RaftEndpoint FORMER = new Endpoint(new Member("a.0000000000000001", 1));
    private static final RaftEndpoint LEADER = new Endpoint(new Member("b.0000000000000002", 2));
    private static final RaftEndpoint OTHER = new Endpoint(new Member("c.0000000000000003", 3));

    private final Models models = new Models();
    private final List<RaftMessage> sent = new ArrayList<>();
    private final Deque<Runnable> tasks = new ArrayDeque<>();

    @Test
    void theConflictingTailIsReplaced() {
        RaftNodeImpl node = former();
        receive(node, append(10, 1, List.of(entry(11, 2))));
        assertThat(success().getLastLogIndex()).isEqualTo(11);
        assertThat(node.state().log().lastLogOrSnapshotIndex()).isEqualTo(11);
        assertThat(node.state().log().getLogEntry(11).getTerm()).isEqualTo(2);
    }

    @Test
    void entriesThatTheLeaderHasStay() {
        RaftNodeImpl node = former();
        receive(node, append(10, 1, List.of(entry(11, 1), entry(12, 1), entry(13, 2))));
        assertThat(success().getLastLogIndex()).isEqualTo(13);
        assertThat(node.state().log().getLogEntry(12).getTerm()).isEqualTo(1);
    }

    /** The entries after the snapshot may be acknowledged: a probe must not drop them (S1). */
    @Test
    void aProbeIsConfirmedAndDropsNothing() {
        RaftNodeImpl node = former();
        receive(node, append(10, 1, List.of()));
        assertThat(success().getLastLogIndex()).isEqualTo(10);
        assertThat(node.state().log().lastLogOrSnapshotIndex()).isEqualTo(12);
        assertThat(node.state().leader()).isEqualTo(LEADER);
    }

    /** The response that confirmed these entries was lost, and the log has been truncated beyond them since. */
    @Test
    void truncatedEntriesCountAsMatching() {
        RaftNodeImpl node = former();
        receive(node, append(7, 1, List.of(entry(8, 1), entry(9, 1))));
        assertThat(success().getLastLogIndex()).isEqualTo(10);
        assertThat(node.state().log().lastLogOrSnapshotIndex()).isEqualTo(12);
    }

    /** The same, when the leader has received none of the responses. */
    @Test
    void truncatedEntriesCountAsMatchingWhenTheWholeLogIsSent() {
        RaftNodeImpl node = former();
        receive(node, append(0, 0, List.of(entry(1, 1), entry(2, 1))));
        assertThat(success().getLastLogIndex()).isEqualTo(10);
        assertThat(node.state().log().lastLogOrSnapshotIndex()).isEqualTo(12);
    }

    @Test
    void aRequestOfAnOlderTermIsRefused() {
        RaftNodeImpl node = former();
        node.toFollower(3);
        receive(node, append(10, 1, List.of(entry(11, 2))));
        assertThat(sent).last().isInstanceOf(AppendEntriesFailureResponse.class);
        assertThat(node.state().log().getLogEntry(11).getTerm()).isEqualTo(1);
    }

    /**
     * The entry in flight may be on other disks, and another leader may still commit it: the client must not repeat the
     * write.
     */
    @Test
    void theOutcomeOfAnEntryInFlightIsUnknownWhenItIsCutOff() {
        RaftNodeImpl node = former();
        lead(node);
        CompletableFuture<?> inFlight = node.replicate(new Operation.Batch(List.of(new byte[] {1}), List.of()));
        drain();
        int next = node.state().term() + 1;

        receive(node, append(next, 10, 1, List.of(entry(11, next))));

        assertThat(inFlight).isCompletedExceptionally();
        assertThat(Futures.failureOf(inFlight.exceptionNow())).isEqualTo(Command.Failure.UNKNOWN);
    }

    /** Two membership changes with the same log index, of which the first was never committed. */
    @Test
    void theStatusShowsTheMembersOfTheReplacingEntry() {
        RaftNodeImpl node = former();
        StatusBoard board = new StatusBoard(1, Endpoint.memberOf(FORMER), 0, () -> {});
        receive(node, append(2, 12, 1, List.of(removal(13, 2, OTHER, List.of(FORMER, LEADER)))));
        board.publish(GroupStatus.Role.FOLLOWER, node.state(), 0, 0, true);

        receive(node, append(3, 12, 1, List.of(removal(13, 3, LEADER, List.of(FORMER, OTHER)))));
        board.publish(GroupStatus.Role.FOLLOWER, node.state(), 0, 0, true);

        assertThat(board.current().voters())
                .containsExactlyInAnyOrder(Endpoint.memberOf(FORMER), Endpoint.memberOf(OTHER));
    }

    private LogEntry removal(long index, int term, RaftEndpoint gone, List<RaftEndpoint> left) {
        return models.createLogEntryBuilder()
                .setIndex(index)
                .setTerm(term)
                .setOperation(models.createUpdateRaftGroupMembersOpBuilder()
                        .setMode(MembershipChangeMode.REMOVE_MEMBER)
                        .setEndpoint(gone)
                        .setMembers(left)
                        .setVotingMembers(left)
                        .build())
                .build();
    }

    private void lead(RaftNodeImpl node) {
        node.runPreVote();
        drain();
        node.handle(models.createPreVoteResponseBuilder()
                .setGroupId(1)
                .setSender(OTHER)
                .setTerm(node.state().term() + 1)
                .setGranted(true)
                .build());
        drain();
        node.handle(models.createVoteResponseBuilder()
                .setGroupId(1)
                .setSender(OTHER)
                .setTerm(node.state().term())
                .setGranted(true)
                .build());
        drain();
        assertThat(node.state().role()).isEqualTo(RaftRole.LEADER);
    }

    private void receive(RaftNodeImpl node, AppendEntriesRequest request) {
        node.handle(request);
        drain();
    }

    private AppendEntriesSuccessResponse success() {
        assertThat(sent).last().isInstanceOf(AppendEntriesSuccessResponse.class);
        return (AppendEntriesSuccessResponse) sent.get(sent.size() - 1);
    }

    private AppendEntriesRequest append(long previous, int previousTerm, List<LogEntry> entries) {
        return append(2, previous, previousTerm, entries);
    }

    private AppendEntriesRequest append(int term, long previous, int previousTerm, List<LogEntry> entries) {
        return models.createAppendEntriesRequestBuilder()
                .setGroupId(1)
                .setSender(LEADER)
                .setTerm(term)
                .setPreviousLogIndex(previous)
                .setPreviousLogTerm(previousTerm)
                .setCommitIndex(10)
                .setLogEntries(entries)
                .build();
    }

    private LogEntry entry(long index, int term) {
        return models.createLogEntryBuilder()
                .setIndex(index)
                .setTerm(term)
                .setOperation(new Operation.Batch(List.of(new byte[] {1}), List.of()))
                .build();
    }

    private RaftNodeImpl former() {
        Collection<RaftEndpoint> members = List.of(FORMER, LEADER, OTHER);
        RaftGroupMembersView view = new DefaultRaftGroupMembersViewOrBuilder()
                .setLogIndex(0)
                .setMembers(members)
                .setVotingMembers(members)
                .build();
        RestoredRaftState restored = new RestoredRaftState(
                new DefaultRaftEndpointPersistentStateOrBuilder()
                        .setLocalEndpoint(FORMER)
                        .setVoting(true)
                        .build(),
                view,
                new DefaultRaftTermPersistentStateOrBuilder().setTerm(1).build(),
                new DefaultSnapshotEntryOrBuilder()
                        .setIndex(10)
                        .setTerm(1)
                        .setSnapshotChunks(List.of(Codec.chunk(10, 1, view)))
                        .setGroupMembersView(view)
                        .build(),
                List.of(entry(11, 1), entry(12, 1)));
        RaftNodeImpl node = (RaftNodeImpl) RaftNode.newBuilder()
                .setGroupId(1)
                .setRestoredState(restored)
                .setExecutor(new QueueingExecutor())
                .setTransport(new RecordingTransport())
                .setStateMachine(new NoState())
                .setModelFactory(models)
                .build();
        node.start();
        drain();
        return node;
    }

    private void drain() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    private final class QueueingExecutor implements RaftNodeExecutor {
        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public void submit(Runnable task) {
            tasks.add(task);
        }

        @Override
        public void schedule(Runnable task, long delay, TimeUnit timeUnit) {}
    }

    private final class RecordingTransport implements Transport {
        @Override
        public void send(RaftEndpoint target, RaftMessage message) {
            sent.add(message);
        }

        @Override
        public boolean isReachable(RaftEndpoint endpoint) {
            return true;
        }
    }

    private static final class NoState implements StateMachine {
        @Override
        public Object runOperation(long commitIndex, Object operation) {
            return commitIndex;
        }

        @Override
        public void takeSnapshot(long commitIndex, Consumer<Object> snapshotChunkConsumer) {}

        @Override
        public void installSnapshot(long commitIndex, List<Object> snapshotChunks) {}

        @Override
        public Object getNewTermOperation() {
            return new Operation.NewTerm();
        }
    }
}
