package dev.ashlar.client.http;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Time since the first attempt of a write whose outcome is unknown. A store cannot tell a forgotten idempotency key
 * from a new one, so a late retry must not write (promise S4 in docs/architecture.md).
 *
 * <p>Both clocks count: the monotonic clock stands still while a machine is suspended, and the wall clock can be set.
 * Used by one thread.
 */
public final class RetryAge {
    /** Age from which a retry is late. Stores keep a response for 60 s, and may hold a write for 20 s. */
    public static final long LATE_MS = 30_000;

    private final LongSupplier wallMs;
    private final LongSupplier nanos;
    private boolean isCounting;

    /** Start of the first attempt with an unknown outcome, and until then of the latest attempt. */
    private long sinceMs;

    private long sinceNanos;

    public RetryAge() {
        this(System::currentTimeMillis, System::nanoTime);
    }

    public RetryAge(LongSupplier wallMs, LongSupplier nanos) {
        this.wallMs = wallMs;
        this.nanos = nanos;
    }

    /** Notes that an earlier call, which began at this time, has an unknown outcome. */
    void repeats(long timeMs) {
        attemptBegins();
        sinceNanos -= TimeUnit.MILLISECONDS.toNanos(Math.min(Math.abs(sinceMs - timeMs), LATE_MS));
        sinceMs = timeMs;
        isCounting = true;
    }

    void attemptBegins() {
        if (!isCounting) {
            sinceMs = wallMs.getAsLong();
            sinceNanos = nanos.getAsLong();
        }
    }

    /** Notes that the outcome of the latest attempt is unknown. */
    public void outcomeIsUnknown() {
        isCounting = true;
    }

    /** Whether an attempt has had an unknown outcome. */
    public boolean isCounting() {
        return isCounting;
    }

    /** Whether a further attempt must not write. That is also so when the wall clock is before the first attempt. */
    public boolean isLate() {
        if (!isCounting) {
            return false;
        }
        long ageMs = wallMs.getAsLong() - sinceMs;
        return ageMs < 0 || Math.max(ageMs, TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - sinceNanos)) >= LATE_MS;
    }
}
