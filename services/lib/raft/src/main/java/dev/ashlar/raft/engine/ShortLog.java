package dev.ashlar.raft.engine;

import java.util.Optional;

import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.log.RaftLog;
import io.microraft.impl.state.FollowerState;
import io.microraft.impl.state.LeaderState;
import io.microraft.impl.state.RaftState;
import io.microraft.model.message.AppendEntriesFailureResponse;

import dev.ashlar.raft.wire.Entry;

/**
 * Finds the end of a follower's log in one step (Raft §5.3, "conflict index"). This is a workaround for MicroRaft,
 * which goes back by one entry for each rejected request: a follower that lacks 25,000 entries would need 25,000 round
 * trips before it gets the first one. That affects a new replica, and a store that returns to a newly elected leader.
 *
 * <ol>
 *   <li>A follower whose log ends before the previous entry of a request sends an additional rejection first, for the
 *       request that would leave a gap of one entry: {@link #hint}. That rejection is correct as well and needs no
 *       message type of its own.
 *   <li>A leader that receives a rejection below its next index continues from there at once: {@link #applyRefusal}.
 *       MicroRaft takes one more step back, to the follower's end.
 *   <li>If the follower has nothing and the log is long, the leader truncates the log, so that MicroRaft offers a
 *       snapshot: {@link #needsSnapshot}. Applying entries costs many times as much as receiving the resulting state.
 * </ol>
 *
 * <p>Where the follower has conflicting entries instead of none, MicroRaft still goes back by one entry at a time:
 * these are the few entries that nobody acknowledged. The next request verifies as usual that the logs match, so a late
 * or wrong hint costs one round trip and nothing else. Engine thread only.
 */
final class ShortLog {
    /** Size of the longest log that an empty follower replays. */
    static final long REPLAY_BYTES_MAX = 32 << 20;

    private ShortLog() {}

    /** On the follower: the rejection to send first; empty when the log does not end before the rejected entry. */
    static Optional<AppendEntriesFailureResponse> hint(RaftNodeImpl raft, AppendEntriesFailureResponse refusal) {
        long firstRefused = raft.state().log().lastLogOrSnapshotIndex() + 2;
        if (refusal.getExpectedNextIndex() <= firstRefused) {
            return Optional.empty();
        }
        return Optional.of(raft.getModelFactory()
                .createAppendEntriesFailureResponseBuilder()
                .setGroupId(refusal.getGroupId())
                .setSender(refusal.getSender())
                .setTerm(refusal.getTerm())
                .setExpectedNextIndex(firstRefused)
                .setQuerySequenceNumber(refusal.getQuerySequenceNumber())
                .setFlowControlSequenceNumber(refusal.getFlowControlSequenceNumber())
                .build());
    }

    /**
     * On the leader: whether a rejection is that of the first entry, and the applied entries are too many to replay.
     */
    static boolean needsSnapshot(RaftState raft, AppendEntriesFailureResponse refusal) {
        RaftLog log = raft.log();
        if (raft.leaderState() == null || refusal.getTerm() != raft.term() || refusal.getExpectedNextIndex() != 2) {
            return false;
        }
        long bytes = 0;
        for (long index = 1; index <= raft.lastApplied() && log.containsLogEntry(index); index++) {
            bytes += ((Entry) log.getLogEntry(index)).payloadBytes();
        }
        return bytes > REPLAY_BYTES_MAX;
    }

    /**
     * On the leader: lowers the follower's next index to the rejected one. Called before MicroRaft handles the
     * rejection.
     */
    static void applyRefusal(RaftState raft, AppendEntriesFailureResponse refusal) {
        LeaderState leader = raft.leaderState();
        if (leader == null || refusal.getTerm() != raft.term()) {
            return;
        }
        FollowerState follower = leader.getFollowerStateOrNull(refusal.getSender());
        long refused = refusal.getExpectedNextIndex();
        if (follower != null && refused < follower.nextIndex() && refused - 1 > follower.matchIndex()) {
            follower.nextIndex(refused);
        }
    }
}
