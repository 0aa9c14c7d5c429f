package dev.ashlar.client;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import dev.ashlar.client.error.AshlarException;

/**
 * A lock that was acquired. It is held until it is released or its time runs out, whichever comes first; {@link #keep} or
 * {@link #renew} make it longer. A pause of this process can always outlast it: give it to the writes
 * that it protects ({@link WriteOptions#holding(HeldLock)}), and they are refused when it has been lost. Threads may
 * share it.
 */
public final class HeldLock implements AutoCloseable {
    private static final long PAUSE_MS = 200;

    private final Locks locks;
    private final Fence fence;
    private final String owner;
    private final Duration ttl;
    private volatile long askedNanos;
    /** Open when it was released or lost, and is kept no more. */
    private final CountDownLatch over = new CountDownLatch(1);

    private volatile boolean released;

    HeldLock(Locks locks, Fence fence, String owner, Duration ttl, long askedNanos) {
        this.locks = locks;
        this.fence = fence;
        this.owner = owner;
        this.ttl = ttl;
        this.askedNanos = askedNanos;
    }

    public String name() {
        return fence.lock();
    }

    /** Who holds it: one for each acquisition unless the caller named one. */
    public String owner() {
        return owner;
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
        return ttl.minusNanos(System.nanoTime() - askedNanos);
    }

    /**
     * Begins its time anew. False when it was lost meanwhile, also when nobody else has it now: another may have had
     * it.
     */
    public boolean renew() {
        long nowNanos = System.nanoTime();
        boolean held = locks.renew(this, ttl);
        if (held) {
            askedNanos = nowNanos;
        }
        return held;
    }

    /**
     * Renews it again and again, on threads of its own, until it is released.
     *
     * @param lost runs once, on one of them, when it was lost or may have been: at the latest when its time is over
     */
    public HeldLock keep(Runnable lost) {
        start("renews", this::renewUntilOver);
        start("ends", () -> tellWhenLost(lost));
        return this;
    }

    private void start(String what, Runnable task) {
        Thread thread = new Thread(task, "ashlar-lock-" + what + "-" + name());
        thread.setDaemon(true);
        thread.start();
    }

    /** A call may take longer than the lock is held, so somebody else looks at the clock. */
    private void renewUntilOver() {
        Duration third = ttl.dividedBy(3);
        try {
            while (!over.await(
                    Math.max(PAUSE_MS, left().minus(third).minus(third).toMillis()), TimeUnit.MILLISECONDS)) {
                try {
                    if (!renew()) {
                        over.countDown();
                    }
                } catch (AshlarException unanswered) {
                    // The next try may still be in time.
                }
            }
        } catch (InterruptedException never) {
            Thread.currentThread().interrupt();
        }
    }

    private void tellWhenLost(Runnable lost) {
        try {
            for (long leftMs = left().toMillis(); leftMs > 0; leftMs = left().toMillis()) {
                if (over.await(leftMs, TimeUnit.MILLISECONDS)) {
                    break;
                }
            }
            over.countDown();
            if (!released) {
                lost.run();
            }
        } catch (InterruptedException never) {
            Thread.currentThread().interrupt();
        }
    }

    /** Lets it go. False when it was not held any more, or when that cannot be told. */
    public boolean release() {
        released = true;
        over.countDown();
        return locks.release(this);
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
