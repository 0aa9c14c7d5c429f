package dev.ashlar.raft.engine;

import java.util.concurrent.TimeUnit;

/**
 * Delay before a replica requests pre-votes, which gives other candidates time to win.
 *
 * <ol>
 *   <li>A candidate's request leaves after its sync, and a vote after the voter's. If syncs take longer than the random
 *       part of the election timers, every voter would become a candidate meanwhile, and split the vote again and
 *       again. This delay is therefore measured in syncs of the local disk, and is negligible on a fast one.
 *   <li>A replica behind a slow link may win an election, fail check quorum, and campaign again while the other voters
 *       still refuse candidates because of its late heartbeats. So a replica backs off when it steps down again at the
 *       same commit index.
 * </ol>
 *
 * <p>Engine thread only.
 */
final class CampaignDelay {
    /** Length of the delay, in syncs: the other replica's sync may have to wait for one that is running. */
    private static final int SYNCS = 2;

    private static final int BACKOFF_FACTOR = 4;
    private static final long BACKOFF_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private final Engine engine;
    private final RaftStoreAdapter log;
    private final Timing timing;
    private long sinceNanos;
    private int preVoteTerm;
    private long steppedDownNanos;
    private long steppedDownAtIndex = -1;
    private long backoffNanos;

    CampaignDelay(Engine engine, RaftStoreAdapter log, Timing timing) {
        this.engine = engine;
        this.log = log;
        this.timing = timing;
        this.sinceNanos = engine.clockNanos() - SYNCS * timing.stallNanos();
    }

    /**
     * Restarts the delay after this replica has granted a pre-vote. Only the first pre-vote for a term counts: a
     * requester that receives no response repeats its request for ever.
     */
    void preVoteGranted(int term) {
        if (term != preVoteTerm) {
            preVoteTerm = term;
            sinceNanos = engine.now();
        }
    }

    /** Records that this replica has ended its own leadership. */
    void steppedDown(long commitIndex) {
        long longer = Math.max(timing.electionTimeoutNanos(), BACKOFF_FACTOR * backoffNanos);
        backoffNanos = commitIndex == steppedDownAtIndex ? Math.min(longer, BACKOFF_NANOS_MAX) : 0;
        steppedDownAtIndex = commitIndex;
        steppedDownNanos = engine.now();
    }

    /** Whether the backoff after repeated step-downs still runs. It ends early when another leader commits. */
    boolean backsOff(long commitIndex) {
        return commitIndex == steppedDownAtIndex && engine.now() - steppedDownNanos < backoffNanos;
    }

    /**
     * Whether the delay still runs: a term or vote is being stored, or this replica has stored one or granted a
     * pre-vote within the duration of {@link #SYNCS} syncs.
     */
    boolean awaitsSyncs() {
        if (log.termSync() > engine.outbox().durableSync()) {
            sinceNanos = engine.now();
            return true;
        }
        // A sync above this cap was a stall, which does not predict the duration of the next sync.
        long syncNanos = Math.min(engine.diskSpeed().lastSyncTookNanos(), timing.stallNanos());
        return engine.now() - sinceNanos < SYNCS * syncNanos;
    }
}
