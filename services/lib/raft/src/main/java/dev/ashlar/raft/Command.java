package dev.ashlar.raft;

/**
 * Command submitted to a group, together with the callback that reports its outcome. On the replica that submitted the
 * command, the state machine receives this same object and reports the outcome to it. Every other replica sees only
 * {@link #bytes()}.
 *
 * <p>Exactly one outcome is reported: by the state machine when it has applied the command, otherwise by
 * {@link #failed}.
 */
public interface Command {
    /** The {@link #term} of a command that any leader may append. */
    int ANY_TERM = -1;

    /** The replicated content. Must not change after submission. */
    byte[] bytes();

    /**
     * Approximate number of rows that applying this command reads or changes. Later entries wait while an entry is
     * applied, so {@code Limits.ENTRY_ROWS_MAX} bounds the rows of all its commands together. A command over a range of
     * unknown size reports that limit.
     */
    default int rows() {
        return 1;
    }

    /** The tenant whose share of the log this command uses: in a store, the number of its keyspace. */
    default int tenant() {
        return 0;
    }

    /**
     * The only term in which this command may be appended: the {@link ReplicatedGroup#servingTerm} in which the
     * submitter checked it against the local state. The commit of the command then confirms that check, without a read
     * barrier.
     */
    default int term() {
        return ANY_TERM;
    }

    default Priority priority() {
        return Priority.NORMAL;
    }

    /** The time that applying this command took, once its entry is visible; 0 if it was not measured. */
    default long appliedNanos() {
        return 0;
    }

    /**
     * Reports that the command was not applied, or perhaps not. Called on the engine thread or on the submitter's; must
     * not block.
     */
    void failed(Failure failure);

    /** Which queued commands a command overtakes. */
    enum Priority {
        /** All others, of all tenants. The command must be cheap, and must not change what others cost. */
        KEEP_ALIVE,
        /** The normal commands of its own tenant. */
        EXPIRY,
        NORMAL
    }

    /** Why a command was not applied. */
    enum Failure {
        /** This replica does not lead the group; nothing was appended. */
        NOT_LEADER,
        /** The queue of the group is full, or the command has waited too long in it; nothing was appended. */
        OVERLOADED,
        /** The log cannot take more (disk full); nothing was appended. */
        DISK_FULL,
        /**
         * The command was appended, and the replica lost the leadership before the outcome was known. It may still be
         * applied.
         */
        UNKNOWN
    }
}
