package dev.ashlar.raft.engine;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.microraft.model.message.InstallSnapshotRequest;

import dev.ashlar.raft.Member;
import dev.ashlar.raft.wire.Endpoint;

/**
 * Chooses the node from which a replica fetches a snapshot: the leader, or another voter after the leader has sent
 * damaged files. A leader of release 0.3.0 does not verify its files, and would send them again. Engine thread only.
 */
final class SnapshotSources {
    private final Set<String> avoided = new HashSet<>();

    /** The node to ask. Begins again with the leader when all voters have failed. */
    String choose(InstallSnapshotRequest offer, Member local) {
        Optional<String> next = Stream.concat(
                        Stream.of(offer.getSender()), offer.getGroupMembersView().getVotingMembers().stream())
                .map(voter -> Endpoint.memberOf(voter).nodeId())
                .filter(node -> !node.equals(local.nodeId()) && !avoided.contains(node))
                .findFirst();
        if (next.isEmpty()) {
            reset();
        }
        return next.orElseGet(() -> Endpoint.memberOf(offer.getSender()).nodeId());
    }

    /**
     * Records a stream that brought no usable snapshot. Only damage ends the preference for the leader, because a change
     * of the source discards the files received so far.
     */
    void failed(String node, boolean isDamaged) {
        if (isDamaged || !avoided.isEmpty()) {
            avoided.add(node);
        }
    }

    void reset() {
        avoided.clear();
    }
}
