package dev.ashlar.etcd.load;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Bounded number of places that are taken for a time. Places of a part are taken from the whole, too. Any thread. */
final class Places {
    private final long max;
    private final Optional<Places> whole;
    private final AtomicLong taken = new AtomicLong();

    private Places(long max, Optional<Places> whole) {
        this.max = max;
        this.whole = whole;
    }

    static Places of(long max) {
        return new Places(max, Optional.empty());
    }

    Places part(long partMax) {
        return new Places(partMax, Optional.of(this));
    }

    /** Takes places, or none and returns false when so many are not free. */
    boolean take(long count) {
        if (taken.addAndGet(count) <= max && (whole.isEmpty() || whole.get().take(count))) {
            return true;
        }
        taken.addAndGet(-count);
        return false;
    }

    void free(long count) {
        taken.addAndGet(-count);
        whole.ifPresent(all -> all.free(count));
    }

    long taken() {
        return taken.get();
    }
}
