package dev.ashlar.store.watch;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Choice of the watches that end when all watches of a store together reach their limit of unsent bytes (S8).
 *
 * <ol>
 *   <li>Only clients that have received nothing for a while are chosen. A client that reads, however slowly, stays.
 *   <li>Clients that have received nothing for the longest time come first, until a quarter of the limit is free.
 *   <li>The next choice waits until the connections of the chosen clients can have been closed, since their bytes count
 *       until then.
 * </ol>
 *
 * <p>Belongs to the feed's thread.
 */
final class Eviction {
    static final long QUIET_NANOS = 1_000_000_000;
    static final long PAUSE_NANOS = 2_000_000_000;

    private long nextNanos = System.nanoTime();

    /** Returns the watches to end now. {@code all} may include closed ones. */
    List<Subscription> due(List<Subscription> all, long bytesMax, long nowNanos) {
        if (nextNanos - nowNanos > 0) {
            return List.of();
        }
        List<Subscription> quiet = all.stream()
                .filter(each -> !each.closed() && each.unsentBytes() > 0)
                .filter(each -> nowNanos - each.progressNanos() > QUIET_NANOS)
                .sorted(Comparator.comparingLong(each -> each.progressNanos() - nowNanos))
                .toList();
        List<Subscription> due = new ArrayList<>();
        long bytes = 0;
        for (Subscription each : quiet) {
            if (bytes >= bytesMax / 4) {
                break;
            }
            bytes += each.unsentBytes();
            due.add(each);
        }
        if (!due.isEmpty()) {
            nextNanos = nowNanos + PAUSE_NANOS;
        }
        return due;
    }
}
