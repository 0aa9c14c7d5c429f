package dev.ashlar.raft.engine;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

import io.microraft.RaftEndpoint;
import io.microraft.RaftRole;
import io.microraft.model.log.BaseLogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;

/**
 * Election rule for a replica whose disk may be an older copy (S5, ADR 004).
 *
 * <p>Such a replica may have forgotten entries that it has acknowledged, so a majority that includes the replica does
 * not prove that a candidate has every committed entry. The replica therefore supports only a candidate, itself
 * included, whose log is at least as new as that of <b>every</b> other voter. It learns their logs from their requests
 * for pre-votes or votes, which all healthy voters repeat while they have no leader.
 *
 * <p>The rule ends when the replica has caught up with a leader, or when the disk is verified.
 *
 * <p>Engine thread only.
 */
final class Unverified {
    /** The last entry of a log. */
    private record LogEnd(int term, long index) {
        boolean isAtLeast(LogEnd other) {
            return term == other.term ? index >= other.index : term > other.term;
        }
    }

    /** The parts of the replica's own Raft state that the rule needs. */
    record Own(
            RaftEndpoint endpoint, RaftRole role, int term, BaseLogEntry last, Collection<RaftEndpoint> otherVoters) {}

    private final Engine engine;
    private final Supplier<Own> own;
    private final Map<RaftEndpoint, LogEnd> logs = new HashMap<>();
    private boolean hasCaughtUp;

    Unverified(Engine engine, Supplier<Own> own) {
        this.engine = engine;
        this.own = own;
    }

    /** Whether the replica may handle a message. Notes the log of a candidate. */
    boolean admits(RaftMessage message) {
        if (hasCaughtUp || engine.isDiskVerified()) {
            return true;
        }
        Own raft = own.get();
        return switch (message) {
            case PreVoteRequest request ->
                supports(raft, request.getSender(), new LogEnd(request.getLastLogTerm(), request.getLastLogIndex()));
            case VoteRequest request ->
                supports(raft, request.getSender(), new LogEnd(request.getLastLogTerm(), request.getLastLogIndex()));
            case PreVoteResponse vote -> !vote.isGranted() || isNewest(raft, raft.endpoint(), ownLog(raft));
            default -> true;
        };
    }

    /** Called after the replica has handled a message. */
    void handled(RaftMessage message) {
        if (hasCaughtUp) {
            return;
        }
        Own raft = own.get();
        // A log that ends in the leader's term is a prefix of the leader's log, with all entries of earlier terms.
        hasCaughtUp = raft.role() == RaftRole.LEADER
                || (message instanceof AppendEntriesRequest request
                        && request.getTerm() == raft.term()
                        && ownLog(raft).isAtLeast(new LogEnd(request.getTerm(), request.getCommitIndex())));
    }

    private boolean supports(Own raft, RaftEndpoint candidate, LogEnd log) {
        logs.put(candidate, log);
        return isNewest(raft, candidate, log);
    }

    private boolean isNewest(Own raft, RaftEndpoint candidate, LogEnd log) {
        return raft.otherVoters().stream()
                .filter(voter -> !voter.equals(candidate))
                .allMatch(voter -> logs.containsKey(voter) && log.isAtLeast(logs.get(voter)));
    }

    private static LogEnd ownLog(Own raft) {
        return new LogEnd(raft.last().getTerm(), raft.last().getIndex());
    }
}
