package dev.ashlar.raft.state;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * The thread that runs the manual compactions of a process, one at a time. After a burst of ten seconds they get a tenth of the
 * time, so that no client can keep the disk busy with them. Thread-safe.
 */
final class Compactor {
    private static final int TIME_SHARE = 10;
    private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ExecutorService worker = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("state-compaction").factory());
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("state-checks").factory());

    /** Earliest start of the next compaction. Belongs to the worker. */
    private long nextNanos = System.nanoTime() - TIME_SHARE * BURST_NANOS;

    void execute(Runnable compaction) {
        worker.execute(() -> {
            try {
                TimeUnit.NANOSECONDS.sleep(nextNanos - System.nanoTime());
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
                return;
            }
            long startNanos = System.nanoTime();
            compaction.run();
            nextNanos = next(nextNanos, startNanos, System.nanoTime());
        });
    }

    /** Earliest start of a compaction after one that could have started at {@code earliestNanos}. */
    static long next(long earliestNanos, long startNanos, long endNanos) {
        long savedNanos = Math.min(startNanos - earliestNanos, TIME_SHARE * BURST_NANOS);
        return startNanos - savedNanos + TIME_SHARE * (endNanos - startNanos);
    }

    /** Repeats a short check, also while a compaction runs. The check must not wait for a database's guard. */
    ScheduledFuture<?> every(long intervalMs, Runnable check) {
        return timer.scheduleWithFixedDelay(check, intervalMs, intervalMs, TimeUnit.MILLISECONDS);
    }

    /** All databases must be closed before, so no compaction is running. */
    void close() {
        worker.shutdownNow();
        timer.shutdownNow();
    }
}
