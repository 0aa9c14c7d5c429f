package dev.ashlar.store.kv.history;

import java.util.Optional;

import dev.ashlar.store.kv.row.Item;

/**
 * Mutation of a shard, as its history records it.
 *
 * @param key key of the item, or name of the lock
 * @param item the item that was written; empty for every other kind
 */
public record HistoryEvent(long revision, Kind kind, String key, Optional<Item> item) {
    /** Kind of a mutation. Rows store the ordinal, so the order is part of the data format. */
    public enum Kind {
        PUT,
        DELETE,
        LOCKED,
        UNLOCKED
    }
}
