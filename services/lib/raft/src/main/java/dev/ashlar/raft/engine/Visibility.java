package dev.ashlar.raft.engine;

import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

import dev.ashlar.raft.Scope;

/**
 * The index that readers of a replica see, and the index that a linearizable read of each {@link Scope} needs.
 *
 * <p>A committed entry may become visible on a follower before it does on the leader, and later reads on the leader
 * must not miss it (S2). So the leader records as <em>deferred</em> every entry that it does not write in the turn of
 * its commit, before the messages of that turn leave. Other entries need no record.
 *
 * <p>The engine thread writes; any thread may read.
 */
final class Visibility {
    private final Map<Integer, Long> lastDeferredByScope = new ConcurrentHashMap<>();
    private final NavigableMap<Long, Long> sinceNanosByEntry = new ConcurrentSkipListMap<>();
    private volatile long lastDeferred;
    private volatile long index;

    Visibility(long index) {
        this.index = index;
    }

    /** The last entry that readers are known to see. */
    long index() {
        return index;
    }

    /** Records that a committed entry changes a scope, and becomes visible in a later turn. */
    void deferred(long entry, int scope, long nowNanos) {
        sinceNanosByEntry.putIfAbsent(entry, nowNanos);
        lastDeferredByScope.merge(scope, entry, Math::max);
        lastDeferred = Math.max(lastDeferred, entry);
    }

    void written(long upTo) {
        index = upTo;
        if (!lastDeferredByScope.isEmpty()) {
            lastDeferredByScope.values().removeIf(entry -> entry <= upTo);
            sinceNanosByEntry.headMap(upTo, true).clear();
        }
    }

    /** The index that must be visible to a read that begins now. */
    long neededBy(int scope) {
        return switch (scope) {
            case Scope.NONE -> 0;
            case Scope.ALL -> lastDeferred;
            default ->
                Math.max(lastDeferredByScope.getOrDefault(scope, 0L), lastDeferredByScope.getOrDefault(Scope.ALL, 0L));
        };
    }

    /** Upper bound on the time for which a committed entry of a scope has not been visible, in milliseconds. */
    long lagMs(int scope, long nowNanos) {
        Map.Entry<Long, Long> oldest = isCurrent(scope) ? null : sinceNanosByEntry.firstEntry();
        return oldest == null ? 0 : Math.max(1, (nowNanos - oldest.getValue()) / 1_000_000);
    }

    /** Whether a read of a scope need not wait. */
    boolean isCurrent(int scope) {
        return lastDeferred <= index || neededBy(scope) <= index;
    }
}
