package dev.ashlar.store.membership;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Recurring disk work of the membership agent, on a thread of its own. The agent waits for the work while the disk is
 * fast. When the disk hangs, the agent goes on without it, since only its heartbeats can report that fault (S9).
 *
 * <p>For the agent's thread, except for {@link #close}.
 */
final class DiskTask implements AutoCloseable {
    private final ExecutorService thread;
    private final Duration patience;
    private Future<?> running;

    DiskTask(String name, Duration patience) {
        this.thread = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().daemon().name(name).factory());
        this.patience = patience;
    }

    /**
     * Starts the work, and waits for its end or for the patience. Does nothing while earlier work still runs, so each
     * call must be able to make up for skipped ones.
     *
     * @throws IllegalStateException when this or the earlier work has failed
     */
    void run(Runnable work) throws InterruptedException {
        if (running != null && !running.isDone()) {
            return;
        }
        if (running != null && running.state() == Future.State.FAILED) {
            throw new IllegalStateException(running.exceptionNow());
        }
        running = thread.submit(work);
        try {
            running.get(patience.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException slow) {
            // The work continues, and the engine raises the alarm for the disk.
        } catch (ExecutionException failed) {
            throw new IllegalStateException(failed.getCause());
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
