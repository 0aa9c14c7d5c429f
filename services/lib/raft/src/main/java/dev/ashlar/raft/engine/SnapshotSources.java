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
 * damaged files, or outdated ones repeatedly. A leader that does not detect the damage would send the same files
 * again. A leader whose apply thread hangs never reaches the snapshot that it offers. Engine thread only.
 */
final class SnapshotSources {
    /**
     * Outdated snapshots in a row after which the sender is avoided. The limit tolerates a healthy sender that lags
     * while it applies one heavy entry.
     */
    private static final int OUTDATED_MAX = 3;

    private final Set<String> avoided = new HashSet<>();
    private int outdated;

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
     * Records a stream that brought no usable snapshot. Only a lasting fault ends the preference for the leader,
     * because a change of the source discards the files received so far.
     */
    void failed(String node, boolean isLasting) {
        if (isLasting || !avoided.isEmpty()) {
            avoided.add(node);
        }
    }

    /** Records a snapshot that was older than the offer. */
    void outdated(String node) {
        failed(node, ++outdated >= OUTDATED_MAX);
    }

    void upToDate() {
        outdated = 0;
    }

    void reset() {
        outdated = 0;
        avoided.clear();
    }
}
