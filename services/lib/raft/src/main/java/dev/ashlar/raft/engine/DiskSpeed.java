package dev.ashlar.raft.engine;

import java.util.concurrent.TimeUnit;

/**
 * Detects a degraded disk from the durations of the log's syncs.
 *
 * <p>A slow period begins with a sync that takes at least {@link #SLOW_NANOS}, and ends after {@link #SYNCS} fast syncs
 * in a row. The disk is degraded once the period has {@link #SYNCS} slow syncs and has lasted {@link #LASTING_NANOS}. A
 * single stall or a short burst therefore causes no leadership transfer.
 *
 * <p>{@link #isAlarmed} is called from any thread, everything else on the engine thread.
 */
final class DiskSpeed {
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int SYNCS = 4;
    private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** Time without a sync after which the disk is probed. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(3);
    /** How long the alarm outlasts a slow sync: longer than the wait for the next probe and its duration. */
    private static final long ALARM_NANOS = TimeUnit.SECONDS.toNanos(6);

    private long slowSyncs;
    private long fastSyncsInARow;
    private long slowSinceNanos;
    private long slowSyncNanos;
    private boolean degraded;
    private long lastSyncNanos;
    private long lastSyncTookNanos;
    private volatile long alarmUntilNanos;

    DiskSpeed(long nowNanos) {
        lastSyncNanos = nowNanos;
        alarmUntilNanos = nowNanos;
    }

    void synced(long tookNanos, long nowNanos) {
        lastSyncNanos = nowNanos;
        lastSyncTookNanos = tookNanos;
        if (tookNanos < SLOW_NANOS) {
            if (++fastSyncsInARow >= SYNCS) {
                slowSyncs = 0;
                degraded = false;
            }
            return;
        }
        fastSyncsInARow = 0;
        if (slowSyncs++ == 0) {
            slowSinceNanos = nowNanos - tookNanos;
            slowSyncNanos = tookNanos;
        }
        slowSyncNanos = Math.min(slowSyncNanos, tookNanos);
        degraded = slowSyncs >= SYNCS && nowNanos - slowSinceNanos >= LASTING_NANOS;
        if (degraded) {
            alarmUntilNanos = nowNanos + ALARM_NANOS;
        }
    }

    long lastSyncTookNanos() {
        return lastSyncTookNanos;
    }

    boolean isDegraded() {
        return degraded;
    }

    /** Duration of the shortest slow sync of a degraded disk. */
    long slowSyncNanos() {
        return slowSyncNanos;
    }

    /** Whether the disk is degraded, or was a few seconds ago. */
    boolean isAlarmed(long nowNanos) {
        return nowNanos - alarmUntilNanos < 0;
    }

    /**
     * Whether a probe sync is needed to measure the disk: the log is idle, or the speed of the disk seems to have
     * changed.
     */
    boolean needsProbe(long nowNanos) {
        boolean undecided = degraded ? fastSyncsInARow > 0 : slowSyncs > 0;
        return undecided || nowNanos - lastSyncNanos >= IDLE_NANOS;
    }
}
