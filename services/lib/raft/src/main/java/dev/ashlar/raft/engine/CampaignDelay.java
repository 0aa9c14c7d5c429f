package dev.ashlar.raft.engine;

/**
 * The time that a replica gives an election in progress before it requests pre-votes itself.
 *
 * <p>A candidate's request leaves after its sync, and a vote after the voter's. If syncs take longer than the random part
 * of the election timers, every voter would become a candidate meanwhile, and split the vote again and again. The delay
 * is therefore measured in syncs of the local disk, and is negligible on a fast one.
 *
 * <p>Engine thread only.
 */
final class CampaignDelay {
    /** The other replica's sync may wait for one that is running. */
    private static final int SYNCS = 2;

    private final Engine engine;
    private final RaftStoreAdapter log;
    /** A longer sync was a stall, which says nothing about the next one. */
    private final long syncNanosMax;

    private long sinceNanos;
    private int preVoteTerm;

    CampaignDelay(Engine engine, RaftStoreAdapter log, Timing timing) {
        this.engine = engine;
        this.log = log;
        this.syncNanosMax = timing.stallNanos();
        this.sinceNanos = engine.clockNanos() - SYNCS * syncNanosMax;
    }

    /** Only the first pre-vote for a term counts: a requester that hears no response repeats its request for ever. */
    void preVoteGranted(int term) {
        if (term != preVoteTerm) {
            preVoteTerm = term;
            sinceNanos = engine.now();
        }
    }

    /** Whether a term or vote is being stored, or was stored or pre-voted for less than {@link #SYNCS} syncs ago. */
    boolean isRunning() {
        if (log.termSync() > engine.outbox().durableSync()) {
            sinceNanos = engine.now();
            return true;
        }
        return engine.now() - sinceNanos < SYNCS * Math.min(engine.diskSpeed().lastSyncTookNanos(), syncNanosMax);
    }
}
