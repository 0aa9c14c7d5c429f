package dev.ashlar.raft.engine;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.microraft.RaftConfig;

/**
 * Conversion between MicroRaft's time and real time. One second of MicroRaft is one heartbeat period, so its settings
 * in whole seconds become milliseconds: with a heartbeat of 250 ms, MicroRaft's clock runs four times as fast as the
 * monotonic clock. Elections only depend on the ratio of the two settings.
 */
final class Timing {
    /**
     * Number of committed entries after which a group takes a snapshot. A tenth of them stays in memory for slow
     * followers.
     */
    static final int SNAPSHOT_EVERY_ENTRIES = 32_768;

    /** Maximum number of entries in one append request; {@code Codec} bounds their bytes. */
    static final int APPEND_ENTRIES_MAX = 64;

    /**
     * Maximum number of uncommitted entries in MicroRaft. At most {@link CommandQueue#IN_FLIGHT_MAX} of them contain
     * commands.
     */
    private static final int PENDING_ENTRIES_MAX = 1_024;

    /** Period of MicroRaft's reports, which Ashlar does not use. */
    private static final int REPORT_PERIOD_SECS = 3_600;

    private final long heartbeatMs;
    private final long electionMs;

    Timing(long heartbeatMs, long electionMs) {
        if (heartbeatMs < 10 || electionMs < 3 * heartbeatMs) {
            throw new IllegalArgumentException("heartbeat " + heartbeatMs + " ms must be at least 10 ms and election "
                    + electionMs + " ms at least three heartbeats");
        }
        this.heartbeatMs = heartbeatMs;
        this.electionMs = electionMs;
    }

    RaftConfig config(int snapshotEveryEntries) {
        return RaftConfig.newBuilder()
                .setLeaderHeartbeatPeriodSecs(1)
                .setLeaderHeartbeatTimeoutSecs(electionMs / heartbeatMs)
                .setLeaderElectionTimeoutMillis(1_000)
                .setAppendEntriesRequestBatchSize(APPEND_ENTRIES_MAX)
                .setCommitCountToTakeSnapshot(snapshotEveryEntries)
                .setMaxPendingLogEntryCount(PENDING_ENTRIES_MAX)
                .setTransferSnapshotsFromFollowersEnabled(false)
                .setRaftNodeReportPublishPeriodSecs(REPORT_PERIOD_SECS)
                .build();
    }

    /** Converts a delay that MicroRaft asked for to real nanoseconds. */
    long realNanos(long delay, TimeUnit unit) {
        return unit.toMicros(delay) * heartbeatMs;
    }

    long heartbeatNanos() {
        return heartbeatMs * 1_000_000;
    }

    /** The election timeout: how long a follower that heard from its leader refuses to vote. */
    long electionTimeoutNanos() {
        return electionMs / heartbeatMs * heartbeatMs * 1_000_000;
    }

    /** Time without a commit after which a leader counts as stalled: three election timeouts. */
    long stallNanos() {
        return 3 * electionTimeoutNanos();
    }

    /** Silence of the leader after which a follower probes its machine: a heartbeat is late by a fifth of a period. */
    long probeAfterNanos() {
        return heartbeatNanos() * 6 / 5;
    }

    /** How long a machine may take to accept the connection of a probe. */
    long probeTimeoutNanos() {
        return electionTimeoutNanos() / 10;
    }

    /** How long a leadership transfer waits for its target, while writes continue: several syncs of a slow disk. */
    long transferTimeoutNanos() {
        return electionMs * 1_000_000;
    }

    /**
     * How long a voter that granted its vote waits for the candidate: the time for a vote and the first request on a
     * busy disk.
     */
    long candidateGraceNanos() {
        return 2 * heartbeatMs * 1_000_000;
    }

    /**
     * Nanoseconds until the next common time for the heartbeats of all groups: more than 0, at most one heartbeat
     * period.
     */
    long untilNextHeartbeat(long nowNanos) {
        return heartbeatNanos() - Math.floorMod(nowNanos, heartbeatNanos());
    }

    /**
     * Returns {@code delayNanos}, shifted by at most half a period to a common heartbeat time, so that the timer causes
     * no additional wake-up of the process.
     */
    long alignedToHeartbeat(long nowNanos, long delayNanos) {
        long period = heartbeatNanos();
        if (period > delayNanos) {
            return delayNanos;
        }
        long earliest = delayNanos - period / 2;
        return earliest + untilNextHeartbeat(nowNanos + earliest);
    }

    /** The monotonic clock in MicroRaft's milliseconds. */
    Clock clock(LongSupplier nanos) {
        return new Scaled(nanos, heartbeatMs);
    }

    private static final class Scaled extends Clock {
        private final LongSupplier nanos;
        private final long heartbeatMs;
        private final long startNanos;

        Scaled(LongSupplier nanos, long heartbeatMs) {
            this.nanos = nanos;
            this.heartbeatMs = heartbeatMs;
            this.startNanos = nanos.getAsLong();
        }

        /** Starts far above 0, which means "never" to MicroRaft. */
        @Override
        public long millis() {
            return 1_000_000_000L + (nanos.getAsLong() - startNanos) / 1_000 / heartbeatMs;
        }

        @Override
        public Instant instant() {
            return Instant.ofEpochMilli(millis());
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }
    }
}
