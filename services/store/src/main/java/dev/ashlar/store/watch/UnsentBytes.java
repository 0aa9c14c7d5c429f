package dev.ashlar.store.watch;

import java.util.concurrent.atomic.AtomicLong;

import dev.ashlar.common.memory.Account;
import dev.ashlar.common.memory.Resource;

/**
 * Unsent bytes of all watches of this store together, and their limit.
 *
 * <ol>
 *   <li>Half of the limit is open to every watch.
 *   <li>The other half is for clients that are known to read and have received everything, so that clients that read
 *       nothing cannot hold them up.
 *   <li>The connections count the same bytes as responses in the budget, so a watch also waits for room there.
 * </ol>
 *
 * <p>Thread-safe, except {@link #fits} and {@link #wasShort}.
 */
final class UnsentBytes {
    private final long max;
    private final Account account;
    private final AtomicLong now = new AtomicLong();
    private boolean isShort;

    UnsentBytes(long max, Account account) {
        this.account = account;
        this.max = max;
    }

    long now() {
        return now.get();
    }

    long max() {
        return max;
    }

    void add(long bytes) {
        now.addAndGet(bytes);
    }

    /**
     * Whether a watch may get this many more bytes. A refusal is recorded for {@link #wasShort}. Belongs to the feed's
     * thread.
     */
    boolean fits(Subscription watch, long bytes) {
        boolean fits = now.get() + bytes <= (watch.hasReceivedAll() ? max : max / 2);
        // A shortage of the shared pool is no reason to end watches: the budget evicts stalled clients itself.
        isShort |= !fits;
        return fits && account.hasRoom(Resource.RESPONSE_BYTES, watch.unsentBytes() + bytes);
    }

    /** Whether anything was refused since the last call. Belongs to the feed's thread. */
    boolean wasShort() {
        boolean was = isShort;
        isShort = false;
        return was;
    }
}
