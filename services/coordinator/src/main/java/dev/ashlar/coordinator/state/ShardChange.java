package dev.ashlar.coordinator.state;

import java.util.Objects;

/**
 * A running change of a shard, which takes several heartbeats. It is replicated, so that the next leading coordinator
 * continues it. A shard has at most one.
 *
 * @param kind one of the constants below; for a change of members it also names the reason
 * @param replica the new leader, or the member to be added; 0 when there is none
 * @param term for a transfer: the shard's term when it started
 * @param step current step; the possible values depend on the kind
 * @param startedMs wall clock of the leading coordinator, for people
 * @param removes the member to be removed, 0 for none
 * @param order id of the order that stores get for the current step; equal to {@code id} for kinds with a single step
 */
public record ShardChange(
        long id,
        String kind,
        int shard,
        long replica,
        int term,
        String step,
        String reason,
        long startedMs,
        long removes,
        long order) {
    /** Transfers the leadership of the shard to {@link #replica}. */
    public static final String TRANSFER_LEADER = "transfer_leader";

    /** Replaces a voter that is damaged, or whose disk is lost. */
    public static final String REBUILD = "rebuild_replica";

    /** Replaces a voter whose store has been silent for long. Cancelled when that store comes back. */
    public static final String REPLACE = "replace_replica";

    /** Moves a replica off a store that is being decommissioned. Cancelled when the store is meant to serve again. */
    public static final String EVACUATE = "evacuate_replica";

    /** Moves a replica to a store that has fewer, or to a zone that lacks one. */
    public static final String MOVE = "move_replica";

    /** Adds a replica to the shard. */
    public static final String ADD = "add_replica";

    /** Removes a member from the shard: a learner that is no longer needed, or a surplus or damaged voter. */
    public static final String REMOVE = "remove_replica";

    public ShardChange {
        Objects.requireNonNull(kind);
        Objects.requireNonNull(step);
        Objects.requireNonNull(reason);
    }

    /** Whether this change affects the members of the shard, not only its leader. */
    public boolean changesMembers() {
        return !kind.equals(TRANSFER_LEADER);
    }

    ShardChange withStep(String next, long nextOrder) {
        return new ShardChange(id, kind, shard, replica, term, next, reason, startedMs, removes, nextOrder);
    }
}
