package dev.ashlar.raft.wire;

import java.util.List;

import dev.ashlar.raft.Command;

/** Operation in a log entry. MicroRaft's membership changes are separate classes. */
public sealed interface Operation {
    /**
     * Commands of clients.
     *
     * @param origins the submitted objects of {@code commands}; empty for a batch that was read from the log or
     *     received from a peer
     */
    record Batch(List<byte[]> commands, List<Command> origins) implements Operation {}

    /** The first entry of a new leader, which commits the entries of earlier terms. */
    record NewTerm() implements Operation {}

    /** The only chunk of a snapshot: a mere reference. The files are streamed separately. */
    record SnapshotRef(long index) implements Operation {}
}
