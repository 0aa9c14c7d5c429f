package dev.ashlar.raft.engine;

import io.microraft.RaftRole;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;

import dev.ashlar.raft.wire.LeaseRenewal;
import dev.ashlar.raft.wire.ReadIndex;

/**
 * Table of the messages that a replica admits. Each row is a kind of message, with the terms that it may have for a
 * leader, a candidate, a follower and a learner. {@link Inbox} drops and counts all other messages, which is as safe as
 * their loss. A pre-candidate is a follower, and a {@link Witness} may have any role.
 */
enum Admission {
    /**
     * A leader refuses a request of an older term, which tells the deposed sender the new term. No other leader exists
     * in the leader's own term.
     */
    APPEND_REQUEST(Terms.OTHER, Terms.ANY, Terms.ANY, Terms.ANY),
    APPEND_SUCCESS(Terms.SAME, Terms.NONE, Terms.NONE, Terms.NONE),
    APPEND_REFUSAL(Terms.SAME_OR_NEWER, Terms.NONE, Terms.NONE, Terms.NONE),

    SNAPSHOT_OF_LEADER(Terms.OTHER, Terms.ANY, Terms.ANY, Terms.ANY),
    /** Only a leader sends chunks. MicroRaft would acknowledge the chunk of a former leader to the present one. */
    SNAPSHOT_OF_FOLLOWER(Terms.NONE, Terms.NONE, Terms.NONE, Terms.NONE),
    /** MicroRaft would send the requested chunk in any role. */
    SNAPSHOT_RESPONSE(Terms.SAME, Terms.NONE, Terms.NONE, Terms.NONE),

    /** A learner votes, since it may have missed its promotion. {@link Eligibility} has further conditions. */
    PRE_VOTE_REQUEST(Terms.ANY, Terms.ANY, Terms.ANY, Terms.ANY),
    PRE_VOTE_RESPONSE(Terms.NONE, Terms.NONE, Terms.SAME_OR_NEWER, Terms.NONE),
    VOTE_REQUEST(Terms.ANY, Terms.ANY, Terms.ANY, Terms.ANY),
    VOTE_RESPONSE(Terms.NONE, Terms.SAME_OR_NEWER, Terms.NONE, Terms.NONE),
    TRANSFER(Terms.NONE, Terms.NONE, Terms.SAME, Terms.NONE),

    CONFIRMATION_REQUEST(Terms.NONE, Terms.NONE, Terms.SAME, Terms.SAME),
    CONFIRMATION_RESPONSE(Terms.SAME, Terms.NONE, Terms.NONE, Terms.NONE),

    /**
     * Always admitted: a follower's reads wait for the response or the refusal, also after a change of role or term.
     */
    READ_INDEX(Terms.ANY, Terms.ANY, Terms.ANY, Terms.ANY);

    /** Terms of a message, compared with the term of the receiver. */
    private enum Terms {
        NONE,
        SAME,
        SAME_OR_NEWER,
        OTHER,
        ANY
    }

    private final Terms leader;
    private final Terms candidate;
    private final Terms follower;
    private final Terms learner;

    Admission(Terms leader, Terms candidate, Terms follower, Terms learner) {
        this.leader = leader;
        this.candidate = candidate;
        this.follower = follower;
        this.learner = learner;
    }

    static Admission of(RaftMessage message) {
        return switch (message) {
            case AppendEntriesRequest _ -> APPEND_REQUEST;
            case AppendEntriesSuccessResponse _ -> APPEND_SUCCESS;
            case AppendEntriesFailureResponse _ -> APPEND_REFUSAL;
            case InstallSnapshotRequest request -> request.isSenderLeader() ? SNAPSHOT_OF_LEADER : SNAPSHOT_OF_FOLLOWER;
            case InstallSnapshotResponse _ -> SNAPSHOT_RESPONSE;
            case PreVoteRequest _ -> PRE_VOTE_REQUEST;
            case PreVoteResponse _ -> PRE_VOTE_RESPONSE;
            case VoteRequest _ -> VOTE_REQUEST;
            case VoteResponse _ -> VOTE_RESPONSE;
            case TriggerLeaderElectionRequest _ -> TRANSFER;
            case LeaseRenewal renewal -> renewal.isResponse() ? CONFIRMATION_RESPONSE : CONFIRMATION_REQUEST;
            case ReadIndex _ -> READ_INDEX;
            default -> throw new IllegalArgumentException("the admission table has no row for " + message.getClass());
        };
    }

    boolean admits(RaftRole role, int ownTerm, int messageTerm) {
        Terms terms =
                switch (role) {
                    case LEADER -> leader;
                    case CANDIDATE -> candidate;
                    case FOLLOWER -> follower;
                    case LEARNER -> learner;
                };
        return switch (terms) {
            case NONE -> false;
            case SAME -> messageTerm == ownTerm;
            case SAME_OR_NEWER -> messageTerm >= ownTerm;
            case OTHER -> messageTerm != ownTerm;
            case ANY -> true;
        };
    }

    /**
     * Whether a message with this echoed time is admitted; 0 means no echo. A time in the future is from another
     * machine's clock, and would keep the leader's staleness at 0 for ever. {@link Confirmations} checks the echo of
     * its own stamps.
     */
    boolean admitsEcho(long echoNanos, long nowNanos) {
        boolean boundsStaleness = this == APPEND_SUCCESS || this == APPEND_REFUSAL;
        return !boundsStaleness || echoNanos == 0 || echoNanos - nowNanos <= 0;
    }
}
