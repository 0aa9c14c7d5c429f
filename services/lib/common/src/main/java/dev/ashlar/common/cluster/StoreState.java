package dev.ashlar.common.cluster;

/** State of a store, as the coordinators see it. */
public enum StoreState implements Word {
    UP,
    /** The store transfers its leaderships away, because it was ordered to or is about to stop. */
    DRAINING,
    /** All replicas are being moved off the store. */
    DECOMMISSIONING,
    /** The store has been silent for the down timeout. It may come back with its data. */
    DOWN,
    /** Another disk has registered under the store's name. */
    LOST,
    /** A state of a newer version. */
    UNKNOWN;

    public static StoreState of(String word) {
        return Word.of(UNKNOWN, word);
    }
}
