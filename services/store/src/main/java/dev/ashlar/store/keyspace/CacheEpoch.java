package dev.ashlar.store.keyspace;

import dev.ashlar.mvcc.CachedChanges;

/**
 * Period in which each position in a replica's history has one content, so that its views can share rows in the
 * {@link ValueCache}. An epoch ends when the database is replaced, and when history is rewritten, as by a restore. A reader in
 * flight keeps the epoch of its view. Thread-safe.
 */
final class CacheEpoch {
    private ValueCache cache = new ValueCache(0);

    /** Odd while history is being rewritten, as in a seqlock. Only the applying thread changes it. */
    private volatile long stamp;

    /** The database of the present epoch; null when the next reader begins a new epoch. */
    private Object origin;

    private long epoch;

    synchronized void use(ValueCache shared) {
        cache = shared;
        origin = null;
    }

    /** Must be called before the rewritten rows reach the database. */
    synchronized void beginRewrite() {
        stamp |= 1;
        origin = null;
    }

    /** Must be called after each write. */
    void endWrite() {
        long now = stamp;
        if (now % 2 != 0) {
            stamp = now + 1;
        }
    }

    /** Must be read before a view is opened. */
    long stamp() {
        return stamp;
    }

    /** The cache for a view; none if the view may be from either side of a rewrite. */
    synchronized CachedChanges of(long stampBefore, Object viewOrigin, int keyspace, long revision) {
        if (stampBefore != stamp || stampBefore % 2 != 0) {
            return CachedChanges.NONE;
        }
        if (viewOrigin != origin) {
            origin = viewOrigin;
            epoch = cache.newEpoch();
        }
        return cache.of(epoch, keyspace, revision);
    }
}
