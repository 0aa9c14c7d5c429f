package dev.ashlar.raft.state;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * The thread that runs the manual compactions of a process, one at a time. After a burst of ten seconds, those in the background
 * get a tenth of the time, and those that a client waits for a quarter, so that no keyspace can keep the disk busy with them.
 * Thread-safe.
 */
final class Compactor {
    private static final int BACKGROUND_SHARE = 10;
    private static final int AWAITED_SHARE = 4;
    private static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ScheduledExecutorService worker = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("state-compaction").factory());
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("state-checks").factory());

    private final ThrottledQueue background;
    private final ThrottledQueue awaited;

    Compactor() {
        this(longAgoNanos(), longAgoNanos());
    }

    /** Takes the earliest start of the first compaction of each kind. */
    Compactor(long backgroundNanos, long awaitedNanos) {
        this.background = new ThrottledQueue(BACKGROUND_SHARE, backgroundNanos);
        this.awaited = new ThrottledQueue(AWAITED_SHARE, awaitedNanos);
    }

    private static long longAgoNanos() {
        return System.nanoTime() - BACKGROUND_SHARE * BURST_NANOS;
    }

    /** Runs a compaction in the background. */
    void execute(Runnable compaction) {
        worker.execute(() -> background.add(compaction));
    }

    /** Runs a compaction that a client waits for. It does not wait for the pauses of the background. */
    void executeAwaited(Runnable compaction) {
        worker.execute(() -> awaited.add(compaction));
    }

    /** Compactions that get one part in {@code share} of the time. The first is scheduled or running. Belongs to the worker. */
    private final class ThrottledQueue {
        private final Queue<Runnable> queue = new ArrayDeque<>();
        private final int share;

        /** Earliest start of the next compaction. */
        private long nextNanos;

        ThrottledQueue(int share, long firstNanos) {
            this.share = share;
            this.nextNanos = firstNanos;
        }

        void add(Runnable compaction) {
            queue.add(compaction);
            if (queue.size() == 1) {
                scheduleNext();
            }
        }

        private void scheduleNext() {
            var unused = worker.schedule(this::runNext, nextNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        }

        private void runNext() {
            long startNanos = System.nanoTime();
            try {
                queue.element().run();
            } finally {
                queue.remove();
                nextNanos = next(share, nextNanos, startNanos, System.nanoTime());
                if (!queue.isEmpty()) {
                    scheduleNext();
                }
            }
        }
    }

    /** Earliest start of a compaction after one that could have started at {@code earliestNanos}. */
    static long next(int share, long earliestNanos, long startNanos, long endNanos) {
        long savedNanos = Math.min(startNanos - earliestNanos, share * BURST_NANOS);
        return startNanos - savedNanos + share * (endNanos - startNanos);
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
