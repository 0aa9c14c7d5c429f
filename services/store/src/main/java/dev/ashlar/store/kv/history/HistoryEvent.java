package dev.ashlar.store.kv.history;

import java.util.Optional;

import dev.ashlar.store.kv.row.Item;

/**
 * Mutation of a shard, as its history records it.
 *
 * @param key key of the item, or name of the lock
 * @param item the item that was written; empty for every other kind
 * @param sharedChars length of the longest prefix that the key shares with a later put or deletion of the same log
 *     entry: {@link #NO_LATER_KEY} if there is no such change, and {@link #SAME_KEY} if the entry changes the same key
 *     again, or might
 */
public record HistoryEvent(long revision, Kind kind, String key, Optional<Item> item, int sharedChars) {
    static final int NO_LATER_KEY = -1;
    static final int SAME_KEY = Integer.MAX_VALUE;

    /** Creates an event without knowledge of the later events of its log entry. */
    public HistoryEvent(long revision, Kind kind, String key, Optional<Item> item) {
        this(revision, kind, key, item, SAME_KEY);
    }

    /** Whether this is a put or a deletion. */
    public boolean changesKey() {
        return kind == Kind.PUT || kind == Kind.DELETE;
    }

    /** Whether the log entry has no later change of the key. */
    public boolean isLastOfKey() {
        return sharedChars != SAME_KEY;
    }

    /** Whether the log entry has no later change of any key with this prefix. The event's key must have the prefix. */
    public boolean isLastBelow(String prefix) {
        return sharedChars < prefix.length();
    }

    /** Kind of a mutation. Rows store the ordinal, so the order is part of the data format. */
    public enum Kind {
        PUT,
        DELETE,
        LOCKED,
        UNLOCKED
    }
}
