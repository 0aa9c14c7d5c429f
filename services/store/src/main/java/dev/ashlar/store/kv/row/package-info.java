/**
 * The rows of a shard and their encoding, and the keys of {@code /v1/kv} as they are read from them. Knows no command.
 */
package dev.ashlar.store.kv.row;
