package dev.ashlar.backup.archiver;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A thread that repeats the steps of a job until it is stopped. */
final class Worker {
    /** The work of a thread. */
    interface Job {
        /** Does a limited piece of work, and returns the pause before the next one in milliseconds. */
        long step() throws InterruptedException, FatalException;

        /** Runs once after the last step. */
        default void finish() throws InterruptedException, FatalException {}
    }

    /** The process must end. Kubernetes then starts it again, with the current content of its Secrets. */
    static final class FatalException extends Exception {
        private static final long serialVersionUID = 1;

        FatalException(String message) {
            super(message);
        }
    }

    private final CountDownLatch stop = new CountDownLatch(1);
    private final Thread thread;

    /** Starts the thread. {@code failure} gets the reason if it ends by itself. */
    Worker(String name, Job job, CompletableFuture<String> failure) {
        thread = Thread.ofPlatform()
                .daemon()
                .name(name)
                .uncaughtExceptionHandler((_, bug) -> {
                    failure.complete(name + " has failed: " + bug + " at " + Arrays.toString(bug.getStackTrace()));
                })
                .start(() -> run(job, failure));
    }

    private void run(Job job, CompletableFuture<String> failure) {
        try {
            for (long pauseMs = 0; !stop.await(pauseMs, TimeUnit.MILLISECONDS); ) {
                pauseMs = job.step();
            }
            job.finish();
        } catch (FatalException fatal) {
            failure.complete(fatal.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            failure.complete(Thread.currentThread().getName() + " was interrupted");
        }
    }

    /** Ends the job after its current step, and waits a limited time for that. */
    void stop(Duration wait) {
        stop.countDown();
        try {
            thread.join(wait);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
