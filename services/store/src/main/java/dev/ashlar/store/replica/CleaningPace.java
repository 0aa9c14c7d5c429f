package dev.ashlar.store.replica;

import java.util.Collection;
import java.util.concurrent.TimeUnit;

import dev.ashlar.store.keyspace.VisibleKeyspaces.Seen;

/**
 * Pauses between the steps that delete compacted versions. A step takes tens of milliseconds, and without pauses a read and its
 * write would each wait for one. The cleaning cannot fall behind, because writes take steps of their own. One thread.
 */
final class CleaningPace {
    private static final int PAUSE_FACTOR = 4;
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(200);

    private long lastIndex;

    /** The pause after a step. There is none in an idle log, or while a keyspace refuses requests until its lease is revoked. */
    long pauseNanos(Collection<Seen> keyspaces, long commitIndex, long stepNanos) {
        boolean hasOtherEntries = commitIndex - lastIndex > 1;
        lastIndex = commitIndex;
        boolean pauses = hasOtherEntries
                && keyspaces.stream().anyMatch(Seen::isCleaning)
                && keyspaces.stream().noneMatch(keyspace -> keyspace.isCleaning() && !keyspace.answers());
        return pauses ? Math.min(PAUSE_FACTOR * stepNanos, PAUSE_NANOS_MAX) : 0;
    }
}
