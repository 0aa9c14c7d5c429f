package dev.ashlar.store.forward;

import java.util.function.LongSupplier;

import dev.ashlar.common.error.ApiException;

/**
 * Wait of one request for a shard without a leader. An election, or a leadership that moves to another store, costs the
 * request some time but not its answer (S6). The wait begins when the request finds no leader for the first time.
 * Belongs to one event loop.
 */
public final class LeaderWait {
    private static final long PAUSE_MS_MIN = 10;
    private static final long PAUSE_MS_MAX = 250;
    private static final long HOLD_MS = 50;

    private final LeaderChanges changes;
    private final int shard;
    private final long waitMsMax;
    private final LongSupplier nanoClock;
    private long sinceNanos;
    private boolean begun;

    public LeaderWait(LeaderChanges changes, int shard, long waitMsMax) {
        this(changes, shard, waitMsMax, System::nanoTime);
    }

    LeaderWait(LeaderChanges changes, int shard, long waitMsMax, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.changes = changes;
        this.shard = shard;
        this.waitMsMax = waitMsMax;
    }

    /**
     * Error for a request that has waited long enough, and for a forwarded request that reaches a store that does not
     * lead.
     */
    public static ApiException noLeader(int shard, String why) {
        return Failure.noLeader(shard, why).httpError();
    }

    /**
     * Runs a task on the event loop after a pause that grows with each retry, and ends with a new leader.
     *
     * @return false when the request has waited as long as it may; the task then does not run
     */
    public boolean retry(Runnable task) {
        long nowNanos = nanoClock.getAsLong();
        if (!begun) {
            begun = true;
            sinceNanos = nowNanos;
        }
        long waitedMs = (nowNanos - sinceNanos) / 1_000_000;
        if (waitedMs >= waitMsMax) {
            return false;
        }
        changes.await(shard, Math.clamp(waitedMs / 2, PAUSE_MS_MIN, PAUSE_MS_MAX), task);
        return true;
    }

    /** Like {@link #retry} for a leader that may only be paused. The wait has no limit of its own. */
    void hold(Runnable task) {
        changes.await(shard, HOLD_MS, task);
    }

    long nowNanos() {
        return nanoClock.getAsLong();
    }
}
