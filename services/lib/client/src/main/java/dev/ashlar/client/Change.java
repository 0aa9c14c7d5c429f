package dev.ashlar.client;

import java.util.Optional;

/**
 * A change that a {@link Watch} has delivered.
 *
 * @param entry the entry that was put, or empty for a deletion
 * @param revision the revision of the change, which never decreases within a shard
 * @param cursor the cursor from which a new watch delivers the changes after this one
 */
public record Change(String key, Optional<Entry> entry, long revision, int shard, String cursor) {
    /** Returns whether the key was deleted or has expired. */
    public boolean deletion() {
        return entry.isEmpty();
    }
}
