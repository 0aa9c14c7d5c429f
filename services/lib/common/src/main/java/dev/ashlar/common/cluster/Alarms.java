package dev.ashlar.common.cluster;

/** Names of the alarms that stores and coordinators raise. */
public final class Alarms {
    /** The disk is full: the process stores no entries. */
    public static final String DISK_FULL = "disk_full";

    /** A sync takes as long as an election, or does not return. */
    public static final String DISK_SLOW = "disk_slow";

    /** Syncs are too slow for a leader, but fast enough for a voter. */
    public static final String DISK_DEGRADED = "disk_degraded";

    /** The store has {@code ASHLAR_TRUST_DISK}, so it would vote with an older copy of its disk. */
    public static final String DISK_TRUSTED = "disk_trusted";

    /** The link to the peers is too slow for a leader. */
    public static final String LINK_SLOW = "link_slow";

    /** The store lacks the disk space to receive a replica; the number of the shard follows. */
    public static final String NO_ROOM_FOR_SNAPSHOT = "no_room_for_snapshot:";

    /** Connections have reached their limit of file descriptors. Replicas are not affected. */
    public static final String DESCRIPTORS_LOW = "descriptors_low";

    /**
     * A running coordinator has found damage in the files of its state. The coordinator rebuilds the state at its next
     * start.
     */
    public static final String STATE_DAMAGED = "state_damaged";

    private Alarms() {}
}
