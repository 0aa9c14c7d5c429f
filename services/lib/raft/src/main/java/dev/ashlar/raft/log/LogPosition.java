package dev.ashlar.raft.log;

/**
 * Position of an entry in the log.
 *
 * @param segment number of the segment, from 1
 * @param offset start of the record in the segment, in bytes
 * @param length length of the payload, in bytes
 */
public record LogPosition(long segment, int offset, int length) {}
