package dev.ashlar.store.keyspace;

import java.util.Optional;

import dev.ashlar.mvcc.CachedChanges;
import dev.ashlar.mvcc.RangeCounts;

/**
 * Period in which each position in a replica's history has one content, so that its views can share {@link RangeCounts},
 * and rows in the {@link ValueCache}. An epoch ends when the database is replaced, and when history is rewritten, as by a
 * restore. A reader in flight keeps the epoch of its view. Thread-safe.
 */
final class CacheEpoch {
    private ValueCache cache = new ValueCache(0);

    /** Odd while history is being rewritten, as in a seqlock. Only the applying thread changes it. */
    private volatile long stamp;

    /** The database of the present epoch; null when the next reader begins a new epoch. */
    private Object origin;

    private long epoch;
    private RangeCounts counts;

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
        return joins(stampBefore, viewOrigin) ? cache.of(epoch, keyspace, revision) : CachedChanges.NONE;
    }

    /** As {@link #of}, for the counts of ranges. */
    synchronized Optional<RangeCounts> counts(long stampBefore, Object viewOrigin) {
        return joins(stampBefore, viewOrigin) ? Optional.of(counts) : Optional.empty();
    }

    /** Whether a view belongs to the present epoch, which it may begin. */
    private boolean joins(long stampBefore, Object viewOrigin) {
        if (stampBefore != stamp || stampBefore % 2 != 0) {
            return false;
        }
        if (viewOrigin != origin) {
            origin = viewOrigin;
            epoch = cache.newEpoch();
            counts = new RangeCounts();
        }
        return true;
    }
}
