package dev.ashlar.client;

import java.time.Instant;
import java.util.Optional;

/**
 * An earlier change of a key.
 *
 * @param revision the revision of the change
 * @param time the time of the change, by the clock of the key's shard; {@link Instant#EPOCH} for a change that a
 *     keyspace made before data format 5
 * @param entry the entry that was put, or empty for a deletion
 * @see AshlarClient#history
 * @since 0.6.0
 */
public record HistoryItem(long revision, Instant time, Optional<Entry> entry) {}
