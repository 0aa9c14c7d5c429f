package dev.ashlar.common.cluster;

/** Progress of a new cluster that starts from a seed (ADR 011), or of one store's seed. */
public enum SeedState implements Word {
    /** The cluster has no shards, and accepts no seed: it does not wait for a restore, or lacks a process. */
    FORMING,
    /** The cluster has no shards, and a store may be seeded. */
    WAITING,
    /** A store is receiving a seed. */
    RECEIVING,
    /** A store has a complete seed on its disk. */
    STAGED,
    /** A store was told that no seed will come, so the cluster forms empty. */
    DECLINED,
    /** Shards that began on one store lack voters. */
    COPYING,
    /** The seeded disk was lost before a shard had a second voter. */
    LOST,
    FORMED,
    /** A store has no seed. */
    NONE,
    /** From a version that does not seed. */
    UNKNOWN;

    public static SeedState of(String word) {
        return Word.of(UNKNOWN, word);
    }
}
