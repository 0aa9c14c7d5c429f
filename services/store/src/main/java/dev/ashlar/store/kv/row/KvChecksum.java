package dev.ashlar.store.kv.row;

/** Checksum over the items of a shard. It is equal on all replicas at the same revision (S3). */
public record KvChecksum(long revision, long checksum, long items) {}
