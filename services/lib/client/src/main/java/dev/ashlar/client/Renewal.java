package dev.ashlar.client;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import dev.ashlar.client.error.AshlarException;

/**
 * The remaining time and the renewal loop of something that expires, such as a lock. The TTL counts from before a
 * request is sent, so it ends here no later than on the store. Thread-safe.
 */
final class Renewal {
    /** One renewal: true if it succeeded, false if the thing is lost. Throws {@link AshlarException} otherwise. */
    interface Request {
        /** @param attemptLimit see {@link Sender#send(dev.ashlar.client.http.Call, String, Duration)} */
        boolean send(Duration attemptLimit);
    }

    private static final long PAUSE_MS = 200;
    private static final long ATTEMPT_MS_MIN = 1_000;
    private static final long IN_FLIGHT_WAIT_MS = 1_000;

    private final String name;
    private final Duration ttl;
    private final Request request;
    private final AtomicLong sentNanos;
    /** Opens at the loss, or at {@link #stop}. */
    private final CountDownLatch over = new CountDownLatch(1);

    private volatile boolean stopped;
    private volatile Thread renewer;

    /**
     * @param name for the names of threads
     * @param sentNanos {@link System#nanoTime} before the request that began the TTL
     */
    Renewal(String name, Duration ttl, long sentNanos, Request request) {
        this.name = name;
        this.ttl = ttl;
        this.sentNanos = new AtomicLong(sentNanos);
        this.request = request;
    }

    /** The time limit for one store, short enough that a frozen one leaves time for the others. */
    static Duration attemptLimit(Duration ttl) {
        return Duration.ofMillis(Math.max(ATTEMPT_MS_MIN, ttl.toMillis() / 10));
    }

    Duration left() {
        return ttl.minusNanos(System.nanoTime() - sentNanos.get());
    }

    boolean renew() {
        long nowNanos = System.nanoTime();
        boolean held = request.send(attemptLimit(ttl));
        if (held) {
            sentNanos.updateAndGet(last -> nowNanos - last > 0 ? nowNanos : last);
        }
        return held;
    }

    /** Renews after each third of the TTL. A request may outlast the TTL, so a second thread watches the clock. */
    void keep(Runnable lost) {
        renewer = start("renewal", this::renewUntilOver);
        start("expiry", () -> reportLoss(lost));
    }

    /** Ends the loop without reporting a loss. Waits briefly for a renewal in flight, which could undo a release. */
    void stop() {
        stopped = true;
        over.countDown();
        boolean interrupted = Thread.interrupted();
        try {
            if (renewer != null) {
                renewer.join(IN_FLIGHT_WAIT_MS);
                renewer.interrupt();
            }
        } catch (InterruptedException hurried) {
            interrupted = true;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private Thread start(String job, Runnable task) {
        Thread thread = new Thread(task, "ashlar-" + job + "-" + name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private void renewUntilOver() {
        try {
            while (!over.await(Math.max(PAUSE_MS, left().toMillis() - ttl.toMillis() * 2 / 3), TimeUnit.MILLISECONDS)) {
                try {
                    if (!renew()) {
                        over.countDown();
                    }
                } catch (AshlarException failed) {
                    // The next request may still be in time.
                }
            }
        } catch (InterruptedException never) {
            Thread.currentThread().interrupt();
        }
    }

    private void reportLoss(Runnable lost) {
        try {
            for (long leftMs = left().toMillis(); leftMs > 0; leftMs = left().toMillis()) {
                if (over.await(leftMs, TimeUnit.MILLISECONDS)) {
                    break;
                }
            }
            over.countDown();
            // The retries of a renewal must not keep alive what its holder is told to give up.
            if (!stopped) {
                renewer.interrupt();
                lost.run();
            }
        } catch (InterruptedException never) {
            Thread.currentThread().interrupt();
        }
    }
}
