package dev.ashlar.raft.engine;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.microraft.RaftEndpoint;
import io.microraft.RaftRole;
import io.microraft.impl.state.RaftState;
import io.microraft.model.log.BaseLogEntry;

/**
 * Invariants of Raft in group 0. They fail as soon as a write could be lost, whereas clients see the loss only after
 * several further faults in the right order.
 */
final class SimRaftInvariants {
    private static final Comparator<BaseLogEntry> UP_TO_DATE =
            Comparator.comparingInt(BaseLogEntry::getTerm).thenComparingLong(BaseLogEntry::getIndex);

    private final SimCluster cluster;
    private final Map<Long, Integer> committedTerms = new HashMap<>();
    private final Map<List<Object>, RaftEndpoint> durableVotes = new HashMap<>();
    private BaseLogEntry newestCommitted;

    SimRaftInvariants(SimCluster cluster) {
        this.cluster = cluster;
    }

    void check() {
        List<SimNode> nodes = cluster.nodes().stream()
                .filter(node -> node.isUp() && node.replica(0) != null)
                .toList();
        nodes.forEach(this::checkVote);
        List<RaftState> replicas =
                nodes.stream().map(node -> node.replica(0).raft()).toList();
        nodes.forEach(this::checkCommitted);
        replicas.forEach(candidate -> checkLeaderCompleteness(candidate, replicas));
    }

    /**
     * Whether these nodes are in the one state in which docs/raft.md promises no writes. A voter holds the uncommitted
     * promotion of a learner, which does not know of it, and whose log is newer than that of every voter among them.
     */
    static boolean awaitMissingVoter(List<SimNode> available) {
        List<RaftState> replicas = available.stream()
                .filter(node -> node.runs(0))
                .map(node -> node.replica(0).raft())
                .toList();
        List<RaftState> voters = replicas.stream()
                .filter(raft -> raft.role() != RaftRole.LEARNER)
                .toList();
        return replicas.stream()
                .filter(raft -> raft.role() == RaftRole.LEARNER)
                .anyMatch(learner -> voters.stream().anyMatch(voter -> isPromoting(voter, learner.localEndpoint()))
                        && voters.stream().allMatch(voter -> hasNewerLog(learner, voter)));
    }

    private static boolean isPromoting(RaftState voter, RaftEndpoint learner) {
        return voter.isVotingMember(learner) && !voter.committedGroupMembers().isVotingMember(learner);
    }

    private static boolean hasNewerLog(RaftState one, RaftState other) {
        return UP_TO_DATE.compare(
                        one.log().lastLogOrSnapshotEntry(), other.log().lastLogOrSnapshotEntry())
                > 0;
    }

    private void checkVote(SimNode node) {
        RaftState raft = node.replica(0).raft();
        RaftEndpoint vote = raft.votedEndpoint();
        if (vote != null
                && node.replica(0).isTermDurable()
                && !vote.equals(durableVotes.computeIfAbsent(List.of(raft.localEndpoint(), raft.term()), _ -> vote))) {
            throw new AssertionError(node.id + " has voted twice in term " + raft.term());
        }
    }

    private void checkCommitted(SimNode node) {
        RaftState raft = node.replica(0).raft();
        // A sole voter commits the empty first entry of its term before the sync, until which no message shows it.
        // It may append a promotion meanwhile, so the committed members count.
        boolean early = raft.leaderState() != null
                && raft.committedGroupMembers().getVotingMembers().size() == 1
                && !node.replica(0).isTermDurable();
        long index = raft.commitIndex() - (early ? 1 : 0);
        BaseLogEntry entry = index <= 0 ? null : raft.log().getLogEntry(index);
        if (entry == null) {
            return;
        }
        if (committedTerms.computeIfAbsent(entry.getIndex(), _ -> entry.getTerm()) != entry.getTerm()) {
            throw new AssertionError(raft.localEndpoint() + " has committed another entry " + entry.getIndex());
        }
        if (newestCommitted == null || entry.getIndex() > newestCommitted.getIndex()) {
            newestCommitted = entry;
        }
    }

    /** No voter that lacks a committed entry could get a majority of the voters that it knows. */
    private void checkLeaderCompleteness(RaftState candidate, List<RaftState> replicas) {
        BaseLogEntry last = candidate.log().lastLogOrSnapshotEntry();
        if (newestCommitted == null
                || UP_TO_DATE.compare(last, newestCommitted) >= 0
                || !candidate.isVotingMember(candidate.localEndpoint())) {
            return;
        }
        long votes = replicas.stream()
                .filter(voter -> candidate.isVotingMember(voter.localEndpoint()))
                .filter(voter -> UP_TO_DATE.compare(voter.log().lastLogOrSnapshotEntry(), last) <= 0)
                .count();
        if (votes >= candidate.leaderElectionQuorumSize()) {
            throw new AssertionError(candidate.localEndpoint() + " could be elected without the committed entry "
                    + newestCommitted.getIndex());
        }
    }
}
