package dev.ashlar.raft.log;

/**
 * Position and header of an entry in the log. {@link SharedLog#read} returns its payload.
 *
 * @param type the value that was passed to {@link SharedLog#append}
 */
public record StoredEntry(long index, int term, byte type, LogPosition position) {}
