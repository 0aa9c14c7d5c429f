package dev.ashlar.client;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The client's background threads. They are platform threads, which busy virtual threads of the application cannot
 * delay.
 */
final class Threads {
    private Threads() {}

    /** Returns a thread that is not started, and does not keep the program from ending. */
    static Thread daemon(String name, Runnable task) {
        Thread thread = new Thread(task, "ashlar-" + name.replace(' ', '-'));
        thread.setDaemon(true);
        return thread;
    }

    /**
     * Waits for a thread to end, also if the caller is interrupted, as it is in a shutdown. The caller stays
     * interrupted.
     */
    static void join(Thread thread, Duration limit) {
        long endNanos = System.nanoTime() + limit.toNanos();
        boolean interrupted = false;
        while (thread.isAlive() && endNanos - System.nanoTime() > 0) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(thread, endNanos - System.nanoTime());
            } catch (InterruptedException deferred) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
