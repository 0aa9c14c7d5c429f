package dev.ashlar.common.cluster;

/**
 * Integrity of a replica, as its store knows it. {@code index} is the log index at which {@code checksum} (16 hex
 * digits) and {@code revision} were taken, 0 before the first verification; {@code damage} describes damage of the
 * files, empty for none.
 */
public record ReplicaCheck(int shard, long replica, long index, long revision, String checksum, String damage) {}
