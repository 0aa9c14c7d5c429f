package dev.ashlar.raft.engine;

import java.util.PriorityQueue;

/** Queue of delayed tasks, by the monotonic clock. Engine thread only. */
final class Timers {
    private final PriorityQueue<Timer> queue = new PriorityQueue<>();
    private long sequence;

    void add(long atNanos, Runnable task) {
        queue.add(new Timer(atNanos, sequence++, task));
    }

    /** Removes and returns the next due task, or {@link #NONE}. */
    Runnable pollDue(long nowNanos) {
        Timer first = queue.peek();
        if (first == null || first.atNanos - nowNanos > 0) {
            return NONE;
        }
        return queue.poll().task;
    }

    /** The time at which the next task is due, {@link Long#MAX_VALUE} when there is none. */
    long nextNanos() {
        Timer first = queue.peek();
        return first == null ? Long.MAX_VALUE : first.atNanos;
    }

    /** Returned by {@link #pollDue} when no task is due. */
    static final Runnable NONE = () -> {};

    private record Timer(long atNanos, long sequence, Runnable task) implements Comparable<Timer> {
        @Override
        public int compareTo(Timer other) {
            int order = Long.compare(atNanos - other.atNanos, 0);
            return order != 0 ? order : Long.compare(sequence, other.sequence);
        }
    }
}
