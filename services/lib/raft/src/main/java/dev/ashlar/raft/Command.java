package dev.ashlar.raft;

import java.util.List;

/**
 * Command submitted to a group, together with the callback that reports its outcome. On the replica that submitted the
 * command, the state machine receives this same object and reports the outcome to it. Every other replica sees only
 * {@link #bytes()}.
 *
 * <p>Exactly one outcome is reported: by the state machine when it has applied the command, otherwise by
 * {@link #failed}.
 */
public interface Command {
    /** The replicated content. Must not change after submission. */
    byte[] bytes();

    /**
     * The commands that replace this one in the log entry and are applied together. Usually the command itself alone.
     */
    default List<? extends Command> parts() {
        return List.of(this);
    }

    /**
     * Approximate number of rows that applying this command reads or changes. All shards of a process wait while an
     * entry is applied, so {@code Limits.ENTRY_ROWS_MAX} bounds the rows of all commands of an entry together.
     */
    default int rows() {
        return 1;
    }

    /**
     * Reports that the command was not applied, or perhaps not. Called on the engine thread or on the submitter's; must
     * not block.
     */
    void failed(Failure failure);

    /** Why a command was not applied. */
    enum Failure {
        /** This replica does not lead the group; nothing was appended. */
        NOT_LEADER,
        /** The queue of the group is full; nothing was appended. */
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
