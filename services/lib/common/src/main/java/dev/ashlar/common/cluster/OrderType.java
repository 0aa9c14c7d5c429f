package dev.ashlar.common.cluster;

/** Kind of an order of a coordinator to a store. */
public enum OrderType implements Word {
    CREATE_REPLICA,
    /** As {@link #CREATE_REPLICA}, from the store's seed. Fails without one. */
    SEED_REPLICA,
    DESTROY_REPLICA,
    ADD_LEARNER,
    PROMOTE,
    REMOVE,
    TRANSFER_LEADER,
    /** An order of a newer version, which the store refuses. */
    UNKNOWN;

    public static OrderType of(String word) {
        return Word.of(UNKNOWN, word);
    }
}
