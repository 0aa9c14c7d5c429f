/**
 * Watches over HTTP: the events of {@link dev.ashlar.store.watch.Feed} as server-sent events, and the route from which
 * a store fetches a shard's key changes, to serve watches on a shard that it does not replicate.
 */
package dev.ashlar.store.http.watch;
