/**
 * Watches over HTTP: the events of {@link dev.ashlar.store.watch.Feed} as server-sent events, and the route that gives
 * a shard's history to a store without a replica.
 */
package dev.ashlar.store.http.watch;
