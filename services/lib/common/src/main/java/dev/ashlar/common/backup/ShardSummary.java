package dev.ashlar.common.backup;

/**
 * Entry of the manifest for one shard.
 *
 * @param revision revision of the shard when the section was written
 * @param payloadBytes size of all keys and values
 * @param sha256 hash over the payloads of the section's item frames, 64 hex digits
 */
public record ShardSummary(int shard, long revision, long items, long payloadBytes, String sha256) {}
