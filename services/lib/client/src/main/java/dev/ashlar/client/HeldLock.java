package dev.ashlar.client;

import java.time.Duration;
import java.util.Optional;

import dev.ashlar.client.error.AshlarException;

/**
 * A lock that this process has acquired. It is held until it is released or its time to live (TTL) ends; {@link #keep}
 * and {@link #renew} restart the TTL.
 *
 * <p>A pause of the process can outlast the TTL at any moment. So pass the lock to the writes that it protects, by
 * {@link WriteOptions#holding(HeldLock)}: the cluster refuses them once the lock is lost. This class is thread-safe.
 */
public final class HeldLock implements AutoCloseable {
    private final Fence fence;
    private final Optional<String> lease;
    private final String owner;
    private final Optional<String> key;
    private final Optional<String> keyText;
    private final Hold hold;

    HeldLock(
            Fence fence,
            Optional<String> lease,
            String owner,
            Optional<String> key,
            Optional<String> keyText,
            Hold hold) {
        this.fence = fence;
        this.lease = lease;
        this.owner = owner;
        this.key = key;
        this.keyText = keyText;
        this.hold = hold;
    }

    /** Returns the name of the lock. */
    public String name() {
        return fence.lock();
    }

    /** Returns the owner, which is random unless the caller has named one. */
    public String owner() {
        return owner;
    }

    /** Returns the fencing token, which is larger for every later holder. */
    public long fencingToken() {
        return fence.token();
    }

    /** Returns the name and the fencing token, with which another process can fence its writes. */
    public Fence fence() {
        return fence;
    }

    /**
     * Returns the ID of the lock's lease in a keyspace, for {@link WriteOptions#holding(Fence, String)}.
     *
     * @return the ID, or empty for a lock of {@code /v1/locks}
     * @since 0.8.0
     */
    public Optional<String> lease() {
        return lease;
    }

    /**
     * Returns the key that stands for the lock in a keyspace. Other clients can fence a transaction by comparing the
     * revision of this key with the fencing token.
     *
     * @return the key, or empty for a lock of {@code /v1/locks}
     * @since 0.6.0
     */
    public Optional<String> key() {
        return key;
    }

    /**
     * Returns the value of the lock's {@linkplain #key key}, which has a random part. A fence should compare it too,
     * since a cluster that was replaced can repeat a revision.
     *
     * @return the value, or empty for a lock of {@code /v1/locks}
     * @since 0.6.0
     */
    public Optional<String> keyText() {
        return keyText;
    }

    /**
     * Returns the TTL. In a keyspace it is rounded up to whole seconds, and at least 2 s.
     *
     * @since 0.6.0
     */
    public Duration ttl() {
        return hold.ttl();
    }

    /**
     * Returns the time before which the lock does not expire, by this process's clock; zero or less if it may be lost.
     */
    public Duration left() {
        return hold.left();
    }

    /**
     * Restarts the TTL.
     *
     * @return false if the lock was lost or released, even if nobody holds it now; for a named owner, also if its TTL
     *     has ended by this process's clock
     * @throws AshlarException if the renewal has failed, or its outcome is unknown
     */
    public boolean renew() {
        return hold.renew();
    }

    /**
     * Renews the lock in the background until it is released.
     *
     * @param lost runs once, on another thread, when the lock is lost, or was not renewed for two thirds of its TTL.
     *     In the second case {@link #left} is the time to stop before another owner can acquire the lock
     * @return this lock
     */
    public HeldLock keep(Runnable lost) {
        hold.keep(lost);
        return this;
    }

    /**
     * Returns why the lock was lost. The code is {@code lost} if the cluster no longer has this hold, and
     * {@code expired} if no renewal succeeded in time. In that case {@link Throwable#getCause} is the error of the last
     * renewal, if it had one.
     *
     * @return the cause, or empty unless {@link #keep} or {@link #renew} has reported a loss
     * @since 0.6.0
     */
    public Optional<AshlarException> lossCause() {
        return hold.lossCause();
    }

    /**
     * Releases the lock, and never a later hold of the same owner. On an interrupted thread this method tries for up to
     * 5 s, and leaves the thread interrupted.
     *
     * @return false if the lock was no longer held, or may not have been
     * @throws AshlarException if the release has failed, or its outcome is unknown; the lock then expires
     */
    public boolean release() {
        return hold.release();
    }

    /** Releases the lock as {@link #release} does, but throws nothing. */
    @Override
    public void close() {
        hold.close();
    }

    Hold hold() {
        return hold;
    }
}
