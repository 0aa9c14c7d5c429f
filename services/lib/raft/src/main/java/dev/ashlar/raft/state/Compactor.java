package dev.ashlar.raft.state;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * The thread that runs the manual compactions of a process, one at a time. After a burst of ten seconds, those that no client
 * waits for get a tenth of the time, so that scans and deletions cannot keep the disk busy with them. Thread-safe.
 */
final class Compactor {
    private static final int TIME_SHARE = 10;
    private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ScheduledExecutorService worker = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("state-compaction").factory());
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("state-checks").factory());

    /** Throttled compactions, of which the first is scheduled or running. Belongs to the worker. */
    private final Queue<Runnable> throttled = new ArrayDeque<>();

    /** Earliest start of the next throttled compaction. Belongs to the worker. */
    private long nextNanos;

    Compactor() {
        this(System.nanoTime() - TIME_SHARE * BURST_NANOS);
    }

    /** @param firstNanos earliest start of the first throttled compaction */
    Compactor(long firstNanos) {
        this.nextNanos = firstNanos;
    }

    /** Runs a compaction within the tenth of the time. */
    void execute(Runnable compaction) {
        worker.execute(() -> {
            throttled.add(compaction);
            if (throttled.size() == 1) {
                scheduleNext();
            }
        });
    }

    /** Runs a compaction as soon as the thread is free. Its time does not delay the throttled ones further. */
    void executeNow(Runnable compaction) {
        worker.execute(compaction);
    }

    private void scheduleNext() {
        var unused = worker.schedule(this::runNext, nextNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private void runNext() {
        long startNanos = System.nanoTime();
        try {
            throttled.element().run();
        } finally {
            throttled.remove();
            nextNanos = next(nextNanos, startNanos, System.nanoTime());
            if (!throttled.isEmpty()) {
                scheduleNext();
            }
        }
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
