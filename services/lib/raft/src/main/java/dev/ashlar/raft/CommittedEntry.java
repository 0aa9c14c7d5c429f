package dev.ashlar.raft;

/** A committed entry as the log stores it. Every replica of a group has the same bytes at an index. */
@SuppressWarnings("ArrayRecordComponent") // Entries are never compared.
public record CommittedEntry(long index, int term, byte type, byte[] payload) {}
