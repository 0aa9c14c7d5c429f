/**
 * HTTP routes that list keys and their change history, and the internal routes by which a store scans a shard on
 * another store.
 *
 * <p>A listing merges one page of results from each shard in key order. Reading a shard blocks, so it runs on this
 * package's thread pool and never on an event loop. This package writes nothing to a shard.
 */
package dev.ashlar.store.http.scan;
