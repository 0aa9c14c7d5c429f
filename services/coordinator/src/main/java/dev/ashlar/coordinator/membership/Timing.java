package dev.ashlar.coordinator.membership;

/** Timeouts and limits of the control loops. */
public final class Timing {
    /** How often stores send heartbeats, in milliseconds. */
    public static final long HEARTBEAT_MS = 1_000;

    /** Silence after which a store is down, in milliseconds. */
    public static final long DOWN_AFTER_MS = 10_000;

    /** Time without a turn of the control loop after which this process must have been stopped, in milliseconds. */
    public static final long PAUSE_MS = 5_000;

    /** How long a report counts as current, in milliseconds. */
    public static final long FRESH_MS = 3_500;

    /** A heartbeat that arrives this soon after a decision may have been sent before it, in milliseconds. */
    public static final long TRANSIT_MS = 100;

    /** How long a store or a shard's leader must have been stable before a leadership is moved, in milliseconds. */
    public static final long STEADY_MS = 5_000;

    /** Length of a gap between two heartbeats that starts a new series, in milliseconds. */
    public static final long GAP_MS = FRESH_MS;

    /**
     * How long a disk must have been healthy after it was full or slow, before its store is relied on again, in
     * milliseconds.
     */
    public static final long DISK_STEADY_MS = 60_000;

    /** Time without leaderships after the alarm about a slow link. The store would not hand over again any sooner. */
    public static final long LINK_STEADY_MS = 600_000;

    /** How long a store gets no replica of a shard after it lacked the disk space for one, in milliseconds. */
    public static final long REPLICA_RETRY_MS = 600_000;

    /** Timeout of a leadership transfer, in milliseconds. */
    public static final long TRANSFER_TIMEOUT_MS = 15_000;

    /** Maximum number of concurrent leadership transfers. */
    public static final int TRANSFERS_MAX = 4;

    /**
     * Delay before the next change of a shard after a failed one, in milliseconds. It doubles with each further
     * failure.
     */
    public static final long BACKOFF_MS = 30_000;

    /** Maximum of {@link #BACKOFF_MS} after repeated failures, in milliseconds. */
    public static final long BACKOFF_MAX_MS = 600_000;

    /** Maximum number of concurrent changes of members in the whole cluster. */
    public static final int CHANGES_MAX = 4;

    /** Maximum number of balancing moves among them, which are not urgent. */
    public static final int MOVES_MAX = 2;

    /** Maximum lag of a learner that is promoted to a voter, in committed entries. */
    public static final long PROMOTE_LAG_ENTRIES_MAX = 2_000;

    /**
     * Timeout of one step of a change of members, in milliseconds. Copying the data has its own:
     * {@link #CATCH_UP_TIMEOUT_MS}.
     */
    public static final long STEP_TIMEOUT_MS = 90_000;

    /** Timeout for a new replica to catch up, in milliseconds. */
    public static final long CATCH_UP_TIMEOUT_MS = 3_600_000;

    /**
     * How long a running store may omit one of its voters from its reports before that voter is rebuilt, in
     * milliseconds.
     */
    public static final long MISSING_MS = 300_000;

    /** Default of the silence after which the replicas of a store move to a spare one, in milliseconds. */
    public static final long REPAIR_AFTER_MS = 600_000;

    /** Silence after which the loss of a store counts as permanent, in milliseconds. */
    public static final long LASTING_LOSS_MS = 600_000;

    private Timing() {}
}
