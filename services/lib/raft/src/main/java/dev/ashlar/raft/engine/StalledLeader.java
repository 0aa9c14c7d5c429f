package dev.ashlar.raft.engine;

import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.RaftState;
import io.microraft.model.log.BaseLogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;

/**
 * A follower's rule for abandoning a leader that sends heartbeats but cannot commit.
 *
 * <p>A leader whose disk hangs, and which reaches only one of two followers, passes check quorum. That follower would
 * refuse the other one's pre-votes for ever, although the two are a healthy majority. So a follower ignores its leader
 * while an entry stays uncommitted and another voter requests pre-votes. Its {@link VotePromise} then runs out as usual.
 * Without such a voter no other leader could commit either, and the leader stays to serve reads.
 *
 * <p>Some voters request no pre-votes: a {@link Witness}, a voter whose apply thread hangs, and a voter that has missed
 * its promotion and takes itself for a learner. Without a leader, they send a {@linkplain #challenge challenge}
 * instead, which counts where the sender is known as a voter.
 *
 * <p>Engine thread only.
 */
final class StalledLeader {
    /** Election timeouts without a commit after which a leader counts as stalled. */
    private static final int TIMEOUTS = 3;

    private final long stallNanos;
    private int term;
    private long commitIndex;
    private long progressNanos;
    private long challengedUntilNanos = Long.MIN_VALUE;

    StalledLeader(Timing timing) {
        this.stallNanos = TIMEOUTS * timing.electionTimeoutNanos();
    }

    /** A pre-vote request for the term 0. That term is below the sender's own, so no response counts as a pre-vote. */
    static PreVoteRequest challenge(RaftNodeImpl node) {
        BaseLogEntry last = node.state().log().lastLogOrSnapshotEntry();
        return node.getModelFactory()
                .createPreVoteRequestBuilder()
                .setGroupId(node.getGroupId())
                .setSender(node.getLocalEndpoint())
                .setTerm(0)
                .setLastLogTerm(last.getTerm())
                .setLastLogIndex(last.getIndex())
                .build();
    }

    static boolean isChallenge(RaftMessage message) {
        return message instanceof PreVoteRequest && message.getTerm() == 0;
    }

    void preVoteRequested(RaftState raft, PreVoteRequest request, long nowNanos) {
        if (raft.isVotingMember(request.getSender()) && nowNanos - progressNanos >= stallNanos) {
            challengedUntilNanos = nowNanos + stallNanos;
        }
    }

    /** Records the leader's progress, and returns whether to drop its request. */
    boolean ignores(RaftState raft, AppendEntriesRequest request, long nowNanos) {
        if (request.getTerm() < raft.term()) {
            return false;
        }
        if (request.getTerm() != term
                || request.getCommitIndex() != commitIndex
                || commitIndex >= raft.log().lastLogOrSnapshotIndex()) {
            term = request.getTerm();
            commitIndex = request.getCommitIndex();
            progressNanos = nowNanos;
            challengedUntilNanos = Long.MIN_VALUE;
        }
        return isIgnored(nowNanos);
    }

    boolean isIgnored(long nowNanos) {
        return nowNanos < challengedUntilNanos;
    }
}
