package dev.ashlar.raft;

import java.util.Objects;

/**
 * Member of a group: one replica.
 *
 * @param nodeId id of the process that hosts the replica, {@code name.diskid}
 * @param replicaId a number from 1 that is never reused within a group. A store that gets a replica of the same group
 *     again gets a new number, so a late message to the earlier replica does no harm
 */
public record Member(String nodeId, long replicaId) {
    public Member {
        Objects.requireNonNull(nodeId);
        if (replicaId < 1) {
            throw new IllegalArgumentException("replica id must be at least 1, not " + replicaId);
        }
    }

    /**
     * Written by hand, like {@link #hashCode}: the engine compares members several times per entry, and a native
     * executable would interpret the methods that a record generates.
     */
    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof Member that && replicaId == that.replicaId && nodeId.equals(that.nodeId));
    }

    @Override
    public int hashCode() {
        return 31 * nodeId.hashCode() + Long.hashCode(replicaId);
    }

    @Override
    public String toString() {
        return nodeId + "#" + replicaId;
    }
}
