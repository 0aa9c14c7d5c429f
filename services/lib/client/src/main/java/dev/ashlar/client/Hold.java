package dev.ashlar.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Log;

/**
 * Something in the cluster that expires unless this process renews it: a lock or a lease. This class has the remaining
 * time, the renewal loop and the cause of a loss. Subclasses send the requests.
 *
 * <p>The TTL counts from before a request is sent, so it ends here no later than on the store. Thread-safe.
 */
abstract class Hold {
    private static final long PAUSE_MS = 200;
    private static final long ATTEMPT_MS_MIN = 1_000;
    private static final long IN_FLIGHT_WAIT_MS = 1_000;

    private final String name;
    private final Duration ttl;
    private final AtomicLong sentNanos;
    /** Released when the hold is lost, or when the release begins. */
    private final CountDownLatch over = new CountDownLatch(1);

    private final AtomicReference<AshlarException> loss = new AtomicReference<>();

    /** The failure of the last renewal; null after a success. */
    private volatile AshlarException failure;

    /** Whether the hold has certainly ended. */
    private volatile boolean ended;

    /**
     * How long a kept hold counts on a renewal. The rest of the TTL, by default a third, is the holder's time to stop
     * before a successor can start.
     */
    private volatile Duration deadline;

    private volatile Runnable renewalFailed = () -> {};
    private volatile boolean releasing;
    private volatile Thread renewer;

    /**
     * @param name for messages and the names of threads, such as {@code lock jobs/7}
     * @param sentNanos {@link System#nanoTime} before the request that began the TTL
     */
    Hold(String name, Duration ttl, long sentNanos) {
        this.name = name;
        this.ttl = ttl;
        this.deadline = ttl.multipliedBy(2).dividedBy(3);
        this.sentNanos = new AtomicLong(sentNanos);
    }

    /**
     * Restarts the TTL, and returns false if the hold has ended.
     *
     * @param attemptLimit see {@link Sender#send(dev.ashlar.client.http.Call, String, Duration)}
     */
    abstract boolean sendRenewal(Duration attemptLimit);

    /** Ends the hold by {@link Sender#cleanUp}, and returns false if it had ended before. */
    abstract boolean sendRelease();

    /** The time limit for an attempt at one store, short enough that a frozen store leaves time for the others. */
    static Duration attemptLimit(Duration ttl) {
        return Duration.ofMillis(Math.max(ATTEMPT_MS_MIN, ttl.toMillis() / 10));
    }

    /** Reports the loss this long after the last successful renewal. Call it before {@link #keep}. */
    final void renewDeadline(Duration other) {
        deadline = other;
    }

    /** Runs an action after each renewal that {@link #keep} sends without success. */
    final void onFailedRenewal(Runnable action) {
        renewalFailed = action;
    }

    final Duration ttl() {
        return ttl;
    }

    final Duration left() {
        Duration left = ttl.minusNanos(System.nanoTime() - sentNanos.get());
        return ended && !left.isNegative() ? Duration.ZERO : left;
    }

    final boolean hasTimeLeft() {
        return left().compareTo(Duration.ZERO) > 0;
    }

    final Duration deadline() {
        return deadline;
    }

    private long msToDeadline() {
        return left().minus(ttl).plus(deadline).toMillis();
    }

    /** Whether the hold is certainly in force, and has been neither released nor reported as lost. */
    final boolean isValid() {
        return over.getCount() > 0 && msToDeadline() > 0;
    }

    final Optional<AshlarException> lossCause() {
        return Optional.ofNullable(loss.get());
    }

    final boolean renew() {
        long nowNanos = System.nanoTime();
        if (!ended && attemptRenewal()) {
            sentNanos.updateAndGet(last -> nowNanos - last > 0 ? nowNanos : last);
            return true;
        }
        lose(
                hasTimeLeft() || ended
                        ? new AshlarException("lost", 0, "the cluster no longer has the " + name + " of this process.")
                        : expiry());
        ended = true;
        return false;
    }

    /**
     * Renews a new hold if half of its deadline has passed, and returns false if the hold is lost. The TTL counts from
     * the first attempt of a request, so after retries or a wait a new hold would otherwise look lost.
     */
    final boolean renewIfLate() {
        return msToDeadline() >= deadline.toMillis() / 2 || renew();
    }

    private boolean attemptRenewal() {
        try {
            boolean held = sendRenewal(attemptLimit(deadline));
            failure = null;
            return held;
        } catch (AshlarException failed) {
            failure = failed;
            throw failed;
        }
    }

    /**
     * Renews after each third of the deadline. A request may outlast the deadline, so a second thread watches the
     * clock.
     */
    final void keep(Runnable lost) {
        renewer = start("renewal", this::renewUntilOver);
        start("expiry", () -> reportLoss(lost));
    }

    /** Waits until a hold that is {@linkplain #keep kept} is lost, or its release begins. */
    final void awaitEnd() throws InterruptedException {
        over.await();
    }

    final boolean release() {
        stopRenewals();
        boolean released = !ended && sendRelease();
        ended = true;
        return released;
    }

    /** Releases the hold. After a failure it expires. */
    final void close() {
        try {
            release();
        } catch (AshlarException failed) {
            Log.get().log(Level.DEBUG, () -> "The " + name + " was not released, and expires with its TTL", failed);
        }
    }

    /** Waits briefly for a renewal in flight, which could undo a release. */
    private void stopRenewals() {
        releasing = true;
        over.countDown();
        Thread running = renewer;
        if (running != null) {
            Threads.join(running, Duration.ofMillis(IN_FLIGHT_WAIT_MS));
            running.interrupt();
        }
    }

    private Thread start(String job, Runnable task) {
        Thread thread = Threads.daemon(job + " of " + name, task);
        thread.start();
        return thread;
    }

    private void renewUntilOver() {
        try {
            while (!over.await(
                    Math.max(PAUSE_MS, msToDeadline() - deadline.toMillis() * 2 / 3), TimeUnit.MILLISECONDS)) {
                boolean renewed = false;
                try {
                    renewed = renew();
                } catch (AshlarException failed) {
                    // The next request may still be in time.
                    Log.get().log(Level.DEBUG, () -> "A renewal of the " + name + " has failed", failed);
                }
                if (loss.get() != null || (!renewed && !releasing)) {
                    renewalFailed.run();
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void reportLoss(Runnable lost) {
        try {
            for (long leftMs = msToDeadline(); leftMs > 0; leftMs = msToDeadline()) {
                if (over.await(leftMs, TimeUnit.MILLISECONDS)) {
                    break;
                }
            }
            if (!releasing) {
                lose(expiry());
            }
            if (loss.get() != null) {
                // Stops the retries of a renewal, which must not extend a hold that is reported as lost.
                renewer.interrupt();
                lost.run();
            }
        } catch (InterruptedException never) {
            Thread.currentThread().interrupt();
        }
    }

    private AshlarException expiry() {
        String limit = hasTimeLeft() ? "renew deadline of " + deadline.toMillis() : "TTL of " + ttl.toMillis();
        return expiry(name, limit + " ms", failure);
    }

    /** @param last the failure of the last renewal, or null */
    static AshlarException expiry(String name, String limit, AshlarException last) {
        AshlarException expired = new AshlarException(
                "expired",
                0,
                "the " + name + " was not renewed within its " + limit
                        + (last == null
                                ? ": no store responded in time, or this process was paused."
                                : ". The last renewal failed with " + last.getMessage()));
        expired.initCause(last);
        return expired;
    }

    private void lose(AshlarException cause) {
        if (!releasing && loss.compareAndSet(null, cause)) {
            Log.get().log(Level.DEBUG, () -> "The " + name + " is lost", cause);
        }
        over.countDown();
    }
}
