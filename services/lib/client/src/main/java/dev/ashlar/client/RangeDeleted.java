package dev.ashlar.client;

/**
 * The result of {@link AshlarClient#deletePrefix}.
 *
 * @param deleted the number of deleted keys
 * @param atomic whether each shard deleted its keys at once, as it does up to 10,000 keys
 */
public record RangeDeleted(long deleted, boolean atomic) {}
