/**
 * The change feed behind the watches of the HTTP API.
 *
 * <p>{@link dev.ashlar.store.watch.Feed} reads the histories of all shards in order, on one thread, and passes the
 * events to watches ({@link dev.ashlar.store.watch.Subscription}) and to requests that wait for a key. It reads applied
 * state, which is committed and the same on every replica, so it does not burden the leader.
 */
package dev.ashlar.store.watch;
