package dev.ashlar.etcd.feed;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Queue of one keyspace's watch deliveries on one event loop. It runs them in time slices, between which the loop serves its
 * sockets. Belongs to that event loop.
 */
final class DeliveryQueue {
    static final long SLICE_NANOS = 2_000_000;

    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final Executor afterIo;
    private final LongSupplier clock;

    /** Time of all tasks since the last yield, so that many short deliveries yield like one long one. */
    private long spentNanos;

    private long startNanos;
    private boolean isActive;

    /** @param afterIo runs a task on the event loop, after the loop has polled its sockets */
    DeliveryQueue(Executor afterIo, LongSupplier clock) {
        this.afterIo = afterIo;
        this.clock = clock;
    }

    /** Runs a task after those that wait; at once if there are none. */
    void add(Runnable task) {
        tasks.add(task);
        if (!isActive) {
            run();
        }
    }

    /** Runs a task before all that wait. Only a running task may call this. */
    void addFirst(Runnable task) {
        tasks.addFirst(task);
    }

    boolean isSliceOver() {
        return spentNanos + (clock.getAsLong() - startNanos) >= SLICE_NANOS;
    }

    private void run() {
        isActive = true;
        startNanos = clock.getAsLong();
        try {
            while (!tasks.isEmpty() && !isSliceOver()) {
                tasks.remove().run();
            }
        } finally {
            isActive = !tasks.isEmpty();
            spentNanos = isActive ? 0 : spentNanos + (clock.getAsLong() - startNanos);
            if (isActive) {
                afterIo.execute(this::run);
            }
        }
    }
}
