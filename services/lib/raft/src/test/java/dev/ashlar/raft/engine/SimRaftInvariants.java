package dev.ashlar.raft.engine;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.microraft.RaftEndpoint;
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
                .filter(node -> node.isUp() && node.group(0) != null)
                .toList();
        nodes.forEach(this::checkVote);
        List<RaftState> replicas =
                nodes.stream().map(node -> node.group(0).node().state()).toList();
        nodes.forEach(this::checkCommitted);
        replicas.forEach(candidate -> checkLeaderCompleteness(candidate, replicas));
    }

    private void checkVote(SimNode node) {
        RaftState raft = node.group(0).node().state();
        RaftEndpoint vote = raft.votedEndpoint();
        if (vote != null
                && node.hasSynced(node.group(0).log().termSync())
                && !vote.equals(durableVotes.computeIfAbsent(List.of(raft.localEndpoint(), raft.term()), _ -> vote))) {
            throw new AssertionError(node.id + " has voted twice in term " + raft.term());
        }
    }

    private void checkCommitted(SimNode node) {
        RaftState raft = node.group(0).node().state();
        // A sole voter commits the empty first entry of its term before the sync, until which no message shows it.
        // It may append a promotion meanwhile, so the committed members count.
        boolean early = raft.leaderState() != null
                && raft.committedGroupMembers().getVotingMembers().size() == 1
                && !node.hasSynced(node.group(0).log().termSync());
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
