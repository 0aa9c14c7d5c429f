package dev.ashlar.store.replica;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/** Rate limiter for reads, which waits after each part. Not thread-safe. */
public final class Pace implements LongConsumer {
    private final double nanosPerByte;
    private long freeAtNanos = System.nanoTime();

    public Pace(long bytesPerSecond) {
        this.nanosPerByte = 1e9 / bytesPerSecond;
    }

    @Override
    public void accept(long bytes) {
        long now = System.nanoTime();
        // Unused time does not accumulate.
        freeAtNanos = Math.max(freeAtNanos, now) + (long) (bytes * nanosPerByte);
        long wait = freeAtNanos - now;
        while (wait > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(wait);
            wait = freeAtNanos - System.nanoTime();
        }
    }
}
