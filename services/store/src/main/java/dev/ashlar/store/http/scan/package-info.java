/**
 * Lists of keys, their histories, and the routes by which stores read each other's pages.
 *
 * <p>A list merges one page of each shard in key order. Reading a shard blocks, so it runs on this package's thread
 * pool and never on an event loop. This package writes nothing to a shard.
 */
package dev.ashlar.store.http.scan;
