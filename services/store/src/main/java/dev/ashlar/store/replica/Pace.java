package dev.ashlar.store.replica;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/** Rate limiter for work in parts, which waits after each. Not thread-safe. */
public final class Pace implements LongConsumer {
    /** Unused time accumulates up to this, so that the work on a part counts towards its wait. */
    private static final long CREDIT_NANOS = 100_000_000;

    private final double nanosPerByte;
    private long freeAtNanos = System.nanoTime();

    public Pace(long bytesPerSecond) {
        this.nanosPerByte = 1e9 / bytesPerSecond;
    }

    @Override
    public void accept(long bytes) {
        long now = System.nanoTime();
        freeAtNanos = Math.max(freeAtNanos, now - CREDIT_NANOS) + (long) (bytes * nanosPerByte);
        long wait = freeAtNanos - now;
        while (wait > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(wait);
            wait = freeAtNanos - System.nanoTime();
        }
    }
}
