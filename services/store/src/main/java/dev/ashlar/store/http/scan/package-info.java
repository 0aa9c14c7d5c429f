/**
 * Lists of keys and of their histories, and the route by which stores ask each other for their part.
 *
 * <p>A list is a page of each shard, merged in the order of the keys. Reading a shard blocks, so it runs on threads of
 * this package with bounded queues, never on an event loop. Nothing here writes to a shard.
 */
package dev.ashlar.store.http.scan;
