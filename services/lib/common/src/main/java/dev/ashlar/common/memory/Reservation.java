package dev.ashlar.common.memory;

/** An amount of one {@link Resource} that an {@link Account} holds until {@link #close}. Thread-safe. */
public final class Reservation implements AutoCloseable {
    final Pool.Share share;
    /** Written under the lock of the pool, like {@link #isClosed}. */
    volatile long amount;

    boolean isClosed;
    volatile long progressNanos;

    Reservation(Pool.Share share) {
        this.share = share;
    }

    public long amount() {
        return amount;
    }

    /** Adds to the amount if there is room now. Returns false after {@link #close}. */
    public boolean tryGrow(long more) {
        return share.pool.tryGrow(this, more);
    }

    /** As {@link #tryGrow}, but ahead of all waiters. For work that would fail if it had to wait. */
    public boolean tryGrowOutOfTurn(long more) {
        return share.pool.tryGrowOutOfTurn(this, more);
    }

    /**
     * Sets the amount, typically from an estimate to the real size. Growth is not checked, and may overdraw the pool,
     * so it is only for memory that exists already and has another bound. Does nothing after {@link #close}.
     */
    public void resize(long newAmount) {
        share.pool.resize(this, newAmount);
    }

    /** Gives a part of the amount back. */
    public void release(long part) {
        share.pool.release(this, part);
    }

    /** Moves up to {@code part} of the amount to a new reservation, which has a lifetime of its own. */
    public Reservation split(long part) {
        return share.pool.split(this, part);
    }

    /** Takes over the amount of another reservation of the same resource, and closes that one. */
    public void absorb(Reservation other) {
        share.pool.absorb(this, other);
        other.close();
    }

    /**
     * Declares that only the client keeps this memory in use, by not reading or not sending. When the pool is short of
     * room and {@link #progressed} was not called for some seconds, {@code evict} runs once, on any thread. It must
     * return at once, and lead to {@link #close}.
     */
    public void evictWhenStalled(Runnable evict) {
        progressed();
        share.pool.watch(this, evict);
    }

    /** Undoes {@link #evictWhenStalled}, once the memory no longer waits for the client to read or send. */
    public void keep() {
        share.pool.unwatch(this);
    }

    /** Records that the client has read or sent something. */
    public void progressed() {
        progressNanos = System.nanoTime();
    }

    /** Releases the whole amount. Further calls do nothing. */
    @Override
    public void close() {
        share.pool.close(this);
    }
}
