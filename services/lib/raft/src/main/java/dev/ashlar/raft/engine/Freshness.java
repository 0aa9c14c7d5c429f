package dev.ashlar.raft.engine;

/**
 * Staleness of a follower or learner.
 *
 * <p>A leader's request contains the commit index at send time, and echoes a time of this replica's clock at which the
 * leader was still confirmed by a quorum ({@link PeerClock}). Once the replica has applied everything up to that index,
 * its state contains every write acknowledged before that time. A leader echoes no time while it may have been
 * replaced, or does not yet know which writes its predecessor has acknowledged.
 *
 * <p>Times are in nanoseconds of the engine's clock. {@link #ageMs} is called from any thread, everything else on the
 * engine thread.
 */
final class Freshness {
    private static final long NEVER = Long.MIN_VALUE;

    private final long startNanos;
    private long echoNanos = NEVER;
    private long commitIndex;

    /**
     * The echo of the oldest request whose commit index is not visible yet. Tracking only the newest request would not
     * do: a state that always lags a little never reaches its commit index.
     */
    private long oldestEchoNanos = NEVER;

    private long oldestCommitIndex;
    private volatile long freshNanos = NEVER;

    /** @param startNanos when this process began to respond to leaders */
    Freshness(long startNanos) {
        this.startNanos = startNanos;
    }

    /**
     * Records the commit index and the echoed time of a leader's request. Ignores an echo from before the start: it
     * belongs to the previous process, which may have had a different clock.
     */
    void heard(long echo, long leaderCommitIndex, long nowNanos) {
        if (echo >= startNanos && echo <= nowNanos) {
            echoNanos = echo;
            commitIndex = leaderCommitIndex;
            if (oldestEchoNanos == NEVER) {
                oldestEchoNanos = echo;
                oldestCommitIndex = leaderCommitIndex;
            }
        }
    }

    /** Records that readers see the state at an index. */
    void visible(long appliedIndex) {
        if (appliedIndex >= oldestCommitIndex) {
            freshNanos = Math.max(freshNanos, oldestEchoNanos);
            oldestEchoNanos = NEVER;
        }
        if (echoNanos != NEVER && appliedIndex >= commitIndex) {
            freshNanos = Math.max(freshNanos, echoNanos);
            echoNanos = NEVER;
        }
    }

    /** The staleness in milliseconds, {@link Long#MAX_VALUE} when no leader was heard since the start. */
    long ageMs(long nowNanos) {
        long fresh = freshNanos;
        return fresh == NEVER ? Long.MAX_VALUE : Math.max(0, (nowNanos - fresh) / 1_000_000);
    }
}
