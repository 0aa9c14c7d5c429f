package dev.ashlar.etcd.http;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Executor;

/**
 * Memory that slow clients hold, on all connections of all event loops. Beyond the limit the oldest claims are evicted, so a
 * client that stalls keeps nothing from the others. The claim that grows is never evicted for it: one message may be larger than
 * the limit.
 */
final class HeldBytes {
    private final long bytesMax;
    /** Claims that hold something, the oldest first. Guarded by this, like {@link #bytes}. */
    private final SequencedSet<Claim> claims = new LinkedHashSet<>();

    private long bytes;

    HeldBytes(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /**
     * Returns a new claim that holds nothing.
     *
     * @param later runs a task on the event loop of the claim, after the present one. Any thread may call it
     * @param drop ends the request that holds the memory
     */
    Claim claim(Executor later, Runnable drop) {
        return new Claim(later, drop);
    }

    private synchronized void count(Claim claim, long size) {
        claim.isEvicted &= size > 0;
        if (claim.isEvicted) {
            return;
        }
        bytes += size - claim.counted;
        claim.counted = size;
        if (size == 0) {
            claims.remove(claim);
            return;
        }
        claims.add(claim);
        while (bytes > bytesMax && claims.getFirst() != claim) {
            Claim oldest = claims.removeFirst();
            bytes -= oldest.counted;
            oldest.counted = 0;
            oldest.isEvicted = true;
            oldest.later.execute(oldest::dropUnlessEmptied);
        }
    }

    /** The memory of one request or answer. Used on its event loop. */
    final class Claim {
        private final Executor later;
        private final Runnable drop;
        /** The last size that was set. Most requests never change it, and so take no lock. */
        private long size;

        private long counted;
        private volatile boolean isEvicted;

        private Claim(Executor later, Runnable drop) {
            this.later = later;
            this.drop = drop;
        }

        void set(long newSize) {
            if (newSize != size) {
                size = newSize;
                count(this, newSize);
            }
        }

        void add(long difference) {
            set(size + difference);
        }

        private void dropUnlessEmptied() {
            if (isEvicted) {
                drop.run();
            }
        }
    }
}
