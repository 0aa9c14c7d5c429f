package dev.ashlar.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.client.http.Log;

/**
 * The thread of a recipe. It runs the recipe's task again, with backoff, whenever that returns or throws, until the recipe is
 * closed. No error is final: a token can be replaced, a keyspace created, and a cluster restored. Thread-safe.
 */
final class Supervisor {
    /** One attempt, which lasts for as long as it succeeds. {@link #stop} interrupts it. */
    interface Task {
        void run() throws InterruptedException;
    }

    private static final long PAUSE_MS_MIN = 200;
    private static final long PAUSE_MS_MAX = 3_000;

    /** Time for a last callback, and for the release. */
    private static final Duration CLOSE_LIMIT = Sender.CLEANUP_LIMIT.multipliedBy(3);

    private final String name;
    private final Set<Supervisor> running;
    private final Duration closeLimit;
    private final CountDownLatch succeededOrClosed = new CountDownLatch(1);
    private volatile Thread thread;
    private volatile RuntimeException failure;
    private volatile Hold held;
    private boolean closed;

    /** Used only by {@link #thread}. */
    private long pauseMs = PAUSE_MS_MIN;

    private Runnable atEnd = () -> {};

    /**
     * @param name for messages and the thread's name, such as {@code election jobs/7}
     * @param running the supervisors that the client stops when it is closed
     */
    Supervisor(String name, Set<Supervisor> running) {
        this(name, running, CLOSE_LIMIT);
    }

    /** @param closeLimit how long {@link #close} waits for the task */
    Supervisor(String name, Set<Supervisor> running, Duration closeLimit) {
        this.name = name;
        this.running = running;
        this.closeLimit = closeLimit;
    }

    void start(Task task) {
        thread = Threads.daemon(name, () -> repeat(task));
        running.add(this);
        thread.start();
    }

    private void repeat(Task task) {
        try {
            while (!isClosed()) {
                try {
                    task.run();
                } catch (RuntimeException failed) {
                    failed(failed);
                } catch (InterruptedException closing) {
                    // The loop's condition decides: a listener may have interrupted this thread, too.
                } catch (Throwable failed) {
                    failed(new IllegalStateException("a listener has thrown " + failed, failed));
                }
                pause();
            }
        } finally {
            running.remove(this);
            atEnd.run();
        }
    }

    private void pause() {
        try {
            if (!isClosed()) {
                Thread.sleep(ThreadLocalRandom.current().nextLong(pauseMs / 2, pauseMs + 1));
            }
        } catch (InterruptedException closing) {
            // As above.
        }
        pauseMs = Math.min(PAUSE_MS_MAX, 2 * pauseMs);
    }

    /** Records a failure. Only a new reason is a warning, so that an outage does not flood the log. */
    private void failed(RuntimeException cause) {
        if (!isClosed()) {
            boolean isNew = failure == null || !reason(failure).equals(reason(cause));
            failure = cause;
            Log.get().log(isNew ? Level.WARNING : Level.DEBUG, () -> "The " + name + " has failed, and retries", cause);
        }
    }

    private static String reason(RuntimeException failure) {
        return failure instanceof AshlarException known
                ? known.code()
                : failure.getClass().getName();
    }

    /** Called by the task when the cluster has served it. */
    void succeeded() {
        pauseMs = PAUSE_MS_MIN;
        if (failure != null) {
            failure = null;
            Log.get().log(Level.INFO, () -> "The " + name + " has recovered");
        }
        succeededOrClosed.countDown();
    }

    /** Returns true when the task has succeeded once or the recipe is closed, and false at the time limit. */
    boolean awaitFirstSuccess(Duration limit) throws InterruptedException {
        return succeededOrClosed.await(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
    }

    Optional<RuntimeException> failure() {
        return Optional.ofNullable(failure);
    }

    /**
     * Called by the task: renews a hold until it is lost or released, or the recipe is closed, and then releases it.
     *
     * @param began runs while the hold is renewed
     * @param ending runs before the release, also if {@code began} has thrown
     */
    void hold(Hold hold, Runnable began, Runnable ending) {
        try {
            if (isClosed()) {
                return;
            }
            held = hold;
            hold.keep(() -> {});
            try {
                began.run();
                succeeded();
                if (!isClosed()) {
                    hold.awaitEnd();
                }
            } catch (InterruptedException closing) {
                // The hold ends below.
            } finally {
                hold.lossCause().ifPresent(this::failed);
                clearInterrupt();
                ending.run();
            }
        } finally {
            // The interrupt limits the release to a few seconds.
            Thread.currentThread().interrupt();
            hold.close();
            clearInterrupt();
        }
    }

    /** The monitor keeps the interrupt of a {@link #stop} that was seen from arriving afterwards. */
    private synchronized void clearInterrupt() {
        var unused = Thread.interrupted();
    }

    synchronized boolean isClosed() {
        return closed;
    }

    /** Tells the task to end. */
    synchronized void stop() {
        if (!closed) {
            closed = true;
            succeededOrClosed.countDown();
            if (!isOwnThread()) {
                thread.interrupt();
            }
        }
    }

    /** Ends the task, and waits for that unless a listener calls. */
    void close() {
        stop();
        if (!isOwnThread()) {
            Threads.join(thread, closeLimit);
            if (thread.isAlive()) {
                Log.get().log(Level.WARNING, () -> "The " + name + " is closed, but its listener has not returned");
                Optional.ofNullable(held).ifPresent(Hold::close);
            }
        }
    }

    /** Called by a listener: runs an action after the task has ended, and has released its hold. */
    void atEnd(Runnable action) {
        atEnd = action;
    }

    boolean isOwnThread() {
        return Thread.currentThread().equals(thread);
    }
}
