package dev.ashlar.node.login;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import dev.ashlar.common.Limits;

/**
 * Bounded queue of reviews at the API server. The reviews of one lane run one after another, and the lanes take turns, so
 * a full lane delays no other. Thread-safe.
 */
final class ReviewQueue implements AutoCloseable {
    private static final int THREADS = 4;

    private static final class Lane {
        private CompletableFuture<Boolean> last = CompletableFuture.completedFuture(true);
        private int size;
    }

    /** Its queue has at most one task of each lane. */
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("ashlar-review").factory());

    private final Map<Object, Lane> lanes = new HashMap<>();
    private int size;

    ReviewQueue() {
        threads.allowCoreThreadTimeOut(true);
    }

    /** Returns the result of a review, or false at once if there is no room for it. */
    synchronized CompletableFuture<Boolean> submit(Object laneName, BooleanSupplier review) {
        Lane lane = lanes.getOrDefault(laneName, new Lane());
        // An empty lane always has room. The file access bounds the number of lanes.
        if (lane.size >= (size < Limits.VERIFICATIONS_MAX ? Limits.VERIFICATIONS_PER_TEAM_MAX : 1)) {
            return CompletableFuture.completedFuture(false);
        }
        lanes.put(laneName, lane);
        lane.size++;
        size++;
        lane.last = lane.last.handleAsync((_, _) -> review.getAsBoolean(), threads);
        return lane.last.whenComplete((_, _) -> release(laneName, lane));
    }

    private synchronized void release(Object laneName, Lane lane) {
        size--;
        if (--lane.size == 0) {
            lanes.remove(laneName);
        }
    }

    /** Interrupts the reviews and waits for their end, so that no result is saved afterwards. */
    @Override
    public void close() {
        threads.shutdownNow();
        threads.close();
    }
}
