/**
 * The layout and encoding of a shard's RocksDB rows, and the readers that turn those rows into keys of {@code /v1/kv}.
 * This package knows nothing of commands.
 */
package dev.ashlar.store.kv.row;
