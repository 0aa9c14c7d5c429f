package dev.ashlar.client;

import java.time.Duration;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.LockRequests;

/**
 * A lock that was acquired. It is held until it is released or its time runs out, whichever comes first; {@link #keep} or
 * {@link #renew} make it longer. A pause of this process can always outlast it: give it to the writes
 * that it protects ({@link WriteOptions#holding(HeldLock)}), and they are refused when it has been lost. Threads may
 * share it.
 */
public final class HeldLock implements AutoCloseable {
    private final Locks locks;
    private final Fence fence;
    private final LockRequests requests;
    private final Renewal renewal;
    private final boolean isOwnerShared;
    private volatile boolean ended;

    HeldLock(Locks locks, Fence fence, LockRequests requests, boolean isOwnerShared, Duration ttl, long sentNanos) {
        this.locks = locks;
        this.fence = fence;
        this.requests = requests;
        this.isOwnerShared = isOwnerShared;
        this.renewal = new Renewal("lock-" + fence.lock(), ttl, sentNanos, this::renew);
    }

    private boolean renew(Duration attemptLimit) {
        if (isStale() || !locks.renew(requests, fence, attemptLimit)) {
            ended = true;
            return false;
        }
        return true;
    }

    /** Whether a request could touch the owner's next hold at a store of 0.5.0, which ignores the fence. */
    private boolean isStale() {
        return ended || (isOwnerShared && left().compareTo(Duration.ZERO) <= 0);
    }

    public String name() {
        return fence.lock();
    }

    /** Who holds it: one for each acquisition unless the caller named one. */
    public String owner() {
        return requests.owner();
    }

    /** Larger for every later holder. */
    public long fencingToken() {
        return fence.token();
    }

    /** The proof that it is held, for writes of this or another process. */
    public Fence fence() {
        return fence;
    }

    /** How long it is certainly held yet, by the clock of this process; zero or less when it may have been lost. */
    public Duration left() {
        return renewal.left();
    }

    /**
     * Begins its time anew. False when it was lost meanwhile, also when nobody else has it now: another may have had
     * it.
     */
    public boolean renew() {
        return renewal.renew();
    }

    /**
     * Renews it again and again, on threads of its own, until it is released.
     *
     * @param lost runs once, on one of them, when it was lost or may have been: at the latest when its time is over
     */
    public HeldLock keep(Runnable lost) {
        renewal.keep(lost);
        return this;
    }

    /** Lets it go. False when it was not held any more, or when that cannot be told. */
    public boolean release() {
        renewal.stop();
        boolean released = !isStale() && locks.release(requests, fence, renewal);
        ended = true;
        return released;
    }

    /** Releases it; when nobody can be asked, its time ends it, and what was done while it was held is done. */
    @Override
    public void close() {
        try {
            release();
        } catch (AshlarException leftToItsTime) {
            // Nothing that the holder could do about it.
        }
    }
}
