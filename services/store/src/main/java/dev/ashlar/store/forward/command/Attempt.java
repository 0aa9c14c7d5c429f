package dev.ashlar.store.forward.command;

import java.util.concurrent.TimeUnit;

import dev.ashlar.common.Limits;

/**
 * One arrival of a write with an idempotency key. An attempt that stayed in stores for long could reach the log after
 * the response to another attempt was evicted, and be applied a second time (S4).
 *
 * @param isReplay whether it asks for the stored response only
 * @param arrivedNanos when it reached its first store, by this store's {@link System#nanoTime}
 */
public record Attempt(boolean isReplay, long arrivedNanos) {
    long ageMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - arrivedNanos);
    }

    boolean isTooOld() {
        return ageMs() > Limits.KEYED_WRITE_AGE_MS_MAX;
    }
}
