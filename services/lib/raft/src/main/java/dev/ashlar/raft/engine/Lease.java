package dev.ashlar.raft.engine;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

import io.microraft.RaftEndpoint;

/**
 * Leader lease: the time until which no other replica can become leader, so that local reads are linearizable (S2).
 *
 * <ol>
 *   <li>Every append request carries the leader's clock at send time, and the response echoes it.
 *   <li>A follower that accepts a request withholds its vote for the time of its {@link VotePromise}. It measures from
 *       the receipt, which is later than the send time.
 *   <li>A response supports the lease for 0.8 of that promise from the echoed time, which allows clock rates to differ
 *       by a quarter. The lease lasts while a majority of the voters supports it, the leader included.
 *   <li>A short lease counts only the short part of each promise, so that voters may begin a {@link FastFailover}.
 *   <li>The lease is valid only after an entry of the leader's own term has been applied, and not from the moment a
 *       leadership transfer is tried, because a transfer lets voters vote before the timeout. After a failed transfer
 *       the message that triggers the election may still arrive late, so the lease stays suspended until the target
 *       would ignore it.
 * </ol>
 *
 * <p>{@link #valid}, {@link #needsRenewal} and {@link #ageMs} are called from any thread, everything else on the engine thread. The idea is
 * from Ongaro's dissertation, §6.4.1; the echoed send time makes the lease independent of the network delay.
 */
final class Lease {
    /** Reads near the end of the lease that cause a renewal. A lone read is unlikely to have a successor. */
    private static final int READS_FOR_RENEWAL = 2;

    private final VotePromise own;
    private final long ownSupportNanos;
    private final AtomicInteger lateReads = new AtomicInteger();
    /** For each voter, the time until which it supports the lease. */
    private final Map<RaftEndpoint, Long> acknowledged = new HashMap<>();

    private int term;
    /** Whether an entry of the present term was applied. */
    private boolean hasTermEntry;

    private State state = State.CLOSED;
    private volatile long untilNanos = Long.MIN_VALUE;
    /** Like {@link #untilNanos}, but also extended while the lease is suspended. */
    private volatile long confirmedUntilNanos = Long.MIN_VALUE;

    Lease(VotePromise own) {
        this.own = own;
        this.ownSupportNanos = supportNanos(own.nanos());
    }

    /** For how long a promise supports the lease. A longer one than the leader's own would make {@link #ageMs} wrong. */
    private long supportNanos(long promiseNanos) {
        long promised = Math.min(promiseNanos, own.nanos());
        return (own.shortLease() ? VotePromise.shortNanos(promised) : promised) / 10 * 8;
    }

    boolean valid(long nowNanos) {
        return nowNanos < untilNanos;
    }

    /** Records a read. Returns true once for each extension, when reads arrive after half of the lease. */
    boolean needsRenewal(long nowNanos) {
        return nowNanos + ownSupportNanos / 2 > untilNanos
                && lateReads.get() < READS_FOR_RENEWAL
                && lateReads.incrementAndGet() == READS_FOR_RENEWAL;
    }

    /**
     * Whether a majority has responded recently. This replica then holds every acknowledged write, even during a
     * transfer.
     */
    boolean isConfirmed(long nowNanos) {
        return nowNanos < confirmedUntilNanos;
    }

    /**
     * Staleness bound in milliseconds: for how long a majority may have had another leader. {@link Long#MAX_VALUE} when
     * unknown. Any thread.
     */
    long ageMs(long nowNanos) {
        long until = confirmedUntilNanos;
        return until == Long.MIN_VALUE ? Long.MAX_VALUE : Math.max(0, (nowNanos - until + ownSupportNanos) / 1_000_000);
    }

    int term() {
        return term;
    }

    /** Starts the lease of a new term of this replica. It becomes valid after {@link #open}. */
    void newTerm(int leaderTerm) {
        end();
        hasTermEntry = false;
        term = leaderTerm;
    }

    /** Called when an entry of the leader's term was applied: the local state contains every acknowledged write. */
    void open() {
        hasTermEntry = true;
        if (state == State.CLOSED) {
            state = State.OPEN;
        }
    }

    /** Suspends the lease before a leadership transfer, until {@link #resume} or the next term. */
    void suspend() {
        end();
        state = State.SUSPENDED;
    }

    /** Resumes the lease when a failed transfer can no longer cause an election. */
    void resume() {
        if (state == State.SUSPENDED) {
            state = State.OPEN;
        }
    }

    /** Ends the lease: this replica is not the leader, or not yet. */
    void end() {
        untilNanos = Long.MIN_VALUE;
        confirmedUntilNanos = Long.MIN_VALUE;
        state = State.CLOSED;
        acknowledged.clear();
    }

    /** Records that a voter responded to a request of this term, sent at {@code sentNanos}. */
    void acknowledged(RaftEndpoint from, int inTerm, long sentNanos, long promiseNanos) {
        if (inTerm == term && sentNanos != 0) {
            acknowledged.merge(from, sentNanos + supportNanos(promiseNanos), Math::max);
        }
    }

    /** Recalculates the end of the lease from the responses. */
    void extend(Collection<RaftEndpoint> otherVoters, boolean localVotes, long nowNanos) {
        if (state == State.CLOSED || !hasTermEntry) {
            return;
        }
        long[] times = new long[otherVoters.size() + (localVotes ? 1 : 0)];
        int known = 0;
        for (RaftEndpoint voter : otherVoters) {
            Long until = acknowledged.get(voter);
            if (until != null) {
                times[known++] = until;
            }
        }
        if (localVotes) {
            // Nobody can replace a sole voter, so its lease outlasts the heartbeat period.
            times[known++] = nowNanos + (otherVoters.isEmpty() ? own.nanos() / 10 * 8 : ownSupportNanos);
        }
        int majority = times.length / 2 + 1;
        if (known >= majority) {
            Arrays.sort(times, 0, known);
            confirmedUntilNanos = times[known - majority];
            if (state == State.OPEN && untilNanos != confirmedUntilNanos) {
                untilNanos = confirmedUntilNanos;
                lateReads.set(0);
            }
        }
    }

    private enum State {
        CLOSED,
        OPEN,
        SUSPENDED
    }
}
