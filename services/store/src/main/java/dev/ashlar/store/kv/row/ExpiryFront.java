package dev.ashlar.store.kv.row;

/**
 * Lower bound for the earliest time in an expiry index, of either keys or locks. A search seeks to this bound, the
 * <em>front</em>, and so skips RocksDB's tombstones before it. Iterating over a tombstone costs as much as over a live
 * row, and every renewal of a TTL leaves a tombstone.
 *
 * <ol>
 *   <li>A search moves the front to the first row that it found, or to an earlier row that was written since the search
 *       began.
 *   <li>A new row that expires before the front moves the front back to the row's time.
 *   <li>The front is not stored on the disk. After a restart, and on a new leader, the first search begins at the first
 *       row.
 * </ol>
 *
 * <p>Thread-safe, but only one search may run at a time.
 */
public final class ExpiryFront {
    private static final long NONE = Long.MAX_VALUE;

    private long atMs;
    /** Earliest expiry in the pending write batch, which a search does not see. */
    private long unwrittenMs = NONE;
    /** Earliest expiry among the added rows that the current search may miss. */
    private long sinceMs = NONE;

    private boolean replaced;

    /** Must be called when all rows were replaced, for example by a snapshot. */
    public synchronized void reset() {
        atMs = 0;
        unwrittenMs = NONE;
        replaced = true;
    }

    /** Must be called when a row was added to the pending write batch. */
    public synchronized void add(long expiresAtMs) {
        unwrittenMs = Math.min(unwrittenMs, expiresAtMs);
        sinceMs = Math.min(sinceMs, expiresAtMs);
        atMs = Math.min(atMs, expiresAtMs);
    }

    /** Must be called when the batch was written. Searches that begin afterwards see all of its rows. */
    public synchronized void written() {
        unwrittenMs = NONE;
    }

    /** Begins a search, which is about to open its view of the database. Returns the time to begin at. */
    public synchronized long begin() {
        sinceMs = unwrittenMs;
        replaced = false;
        return atMs;
    }

    /** Records the time of the first row that the search found, or {@link Long#MAX_VALUE} when there is none. */
    public synchronized void found(long firstMs) {
        if (!replaced) {
            atMs = Math.min(firstMs, sinceMs);
        }
    }
}
