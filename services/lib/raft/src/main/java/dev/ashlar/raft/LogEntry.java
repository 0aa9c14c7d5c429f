package dev.ashlar.raft;

import java.util.List;

/**
 * A committed entry, as passed to a state machine.
 *
 * @param index the entry's index in the log of its group
 * @param commands the commands of the batch, in order
 * @param origins the submitted objects of {@code commands}, in the same order, on the replica that submitted them;
 *     empty on every other replica and after a restart
 */
public record LogEntry(long index, List<byte[]> commands, List<Command> origins) {}
