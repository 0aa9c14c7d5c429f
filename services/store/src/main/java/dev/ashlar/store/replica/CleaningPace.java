package dev.ashlar.store.replica;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import dev.ashlar.store.keyspace.VisibleKeyspaces.Seen;

/**
 * Spacing of the steps that delete a keyspace's compacted versions, while its clients write. A step takes tens of milliseconds,
 * and without pauses a read and its write would each wait for one. The cleaning cannot fall behind, because writes take steps of
 * their own. A full keyspace takes no puts, so it is cleaned at full speed. One thread.
 */
final class CleaningPace {
    static final long INTERVAL_MS = 150;

    private record Step(long revision, long atNanos) {}

    private final Map<Integer, Step> lastSteps = new HashMap<>();
    private boolean hasDeferred;

    /** Whether a cleaning step is proposed now. The revocation of a lease never waits, since its keyspace refuses requests. */
    boolean admits(int number, Optional<Seen> keyspace, long nowNanos) {
        // An old step delays nothing, and its keyspace may have been deleted.
        lastSteps.values().removeIf(step -> nowNanos - step.atNanos >= TimeUnit.MILLISECONDS.toNanos(INTERVAL_MS));
        if (keyspace.filter(seen -> seen.isCleaning() && seen.answers()).isEmpty()) {
            lastSteps.remove(number);
            return true;
        }
        long revision = keyspace.get().revision();
        Step last = lastSteps.get(number);
        if (last != null && last.revision != revision) {
            hasDeferred = true;
            return false;
        }
        lastSteps.put(number, new Step(revision, nowNanos));
        return true;
    }

    int rememberedSteps() {
        return lastSteps.size();
    }

    /** Whether a step has had to wait since the last call. */
    boolean takeDeferred() {
        boolean deferred = hasDeferred;
        hasDeferred = false;
        return deferred;
    }
}
