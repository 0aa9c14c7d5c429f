package dev.ashlar.store.kv.row;

/**
 * Time before which no row of one kind expires. A search begins there, and so does not pass over the tombstones of
 * earlier rows: a deleted row costs the database as much as one that exists, and every renewed ttl leaves one.
 *
 * <ol>
 *   <li>A search moves the front to the first row that it found, or to an earlier one that was written since the search
 *       began.
 *   <li>A new row moves the front back to itself, if the row is earlier.
 *   <li>The front is not stored on the disk. After a restart, and on a new leader, the first search begins at the first
 *       row.
 * </ol>
 *
 * <p>Thread-safe, but only one search may run at a time.
 */
public final class ExpiryFront {
    private static final long NONE = Long.MAX_VALUE;

    private long atMs;
    /** Earliest row of the turn that is not written yet, which a search does not see. */
    private long unwrittenMs = NONE;
    /** Earliest row that the current search may not see. */
    private long sinceMs = NONE;

    private boolean replaced;

    /** Must be called when the state was replaced by another, whose rows are unknown here. */
    public synchronized void reset() {
        atMs = 0;
        unwrittenMs = NONE;
        replaced = true;
    }

    /** Must be called when a row was added to the turn. */
    public synchronized void add(long expiresAtMs) {
        unwrittenMs = Math.min(unwrittenMs, expiresAtMs);
        sinceMs = Math.min(sinceMs, expiresAtMs);
        atMs = Math.min(atMs, expiresAtMs);
    }

    /** Must be called when the turn was written. Searches that begin afterwards see all of it. */
    public synchronized void written() {
        unwrittenMs = NONE;
    }

    /** Begins a search, which is about to open its view of the database. Returns the time to begin at. */
    public synchronized long begin() {
        sinceMs = unwrittenMs;
        replaced = false;
        return atMs;
    }

    /** Takes the time of the first row that the search found, or {@link Long#MAX_VALUE} when there is none. */
    public synchronized void found(long firstMs) {
        if (!replaced) {
            atMs = Math.min(firstMs, sinceMs);
        }
    }
}
