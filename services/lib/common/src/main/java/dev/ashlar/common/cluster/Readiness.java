package dev.ashlar.common.cluster;

/** Whether a store process has caught up since its start. */
public enum Readiness implements Word {
    READY,
    STARTING,
    /** The store has a version that does not report it. */
    UNTOLD;

    public static Readiness of(String word) {
        return Word.of(UNTOLD, word);
    }
}
