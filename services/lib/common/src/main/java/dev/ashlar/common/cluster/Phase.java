package dev.ashlar.common.cluster;

/**
 * Point in the life of a store or coordinator process. A {@link StoreState} is what the coordinators have agreed on and
 * base repairs on; the phase is what the leading coordinator observes at this moment.
 */
public enum Phase implements Word {
    /** The process runs and opens its data. */
    STARTING,
    /** A replica of the process lacks log entries, or knows no leader yet. */
    CATCHING_UP,
    SERVING,
    /** The process was told to stop, and serves until the cluster can tolerate its absence. */
    WAITING_TO_STOP,
    /** The process transfers its leaderships and ends. */
    STOPPING,
    /** The process has ended or does not respond. */
    DOWN,
    /** No leading coordinator has observed the process yet, or the phase is one of a newer version. */
    UNKNOWN;

    /** The reason of {@link #DOWN} for a process that had announced its stop. */
    public static final String PLANNED_STOP = "planned stop";

    public static Phase of(String word) {
        return Word.of(UNKNOWN, word);
    }

    /** The phase in a sentence, such as "catching up". */
    public String text() {
        return word().replace('_', ' ');
    }
}
