package dev.ashlar.raft.engine;

import java.time.Duration;

/** Largest value of the last one to two time windows. One thread adds values, any thread reads. */
final class RecentMaximum {
    private final long windowNanos;
    private volatile Windows windows;

    RecentMaximum(Duration window, long nowNanos) {
        windowNanos = window.toNanos();
        windows = new Windows(nowNanos, 0, 0);
    }

    void add(long value, long nowNanos) {
        Windows now = windowsAt(nowNanos);
        windows = value > now.current ? new Windows(now.sinceNanos, value, now.before) : now;
    }

    long at(long nowNanos) {
        Windows now = windowsAt(nowNanos);
        return Math.max(now.current, now.before);
    }

    private Windows windowsAt(long nowNanos) {
        Windows last = windows;
        long passed = nowNanos - last.sinceNanos;
        if (passed < windowNanos) {
            return last;
        }
        return passed < 2 * windowNanos
                ? new Windows(last.sinceNanos + windowNanos, 0, last.current)
                : new Windows(nowNanos, 0, 0);
    }

    private record Windows(long sinceNanos, long current, long before) {}
}
