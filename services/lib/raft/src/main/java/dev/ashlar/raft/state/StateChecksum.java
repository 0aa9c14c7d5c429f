package dev.ashlar.raft.state;

/**
 * Checksum that must be equal on replicas which have applied the same entries (S3).
 *
 * @param checksum checksum over all keys and values of the subclass, in order
 * @param appliedIndex the last entry that the checksum covers
 * @param entries number of keys that the checksum covers
 */
public record StateChecksum(long checksum, long appliedIndex, long entries) {}
