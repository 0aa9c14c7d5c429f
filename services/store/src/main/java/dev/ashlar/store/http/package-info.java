/**
 * The HTTP API of a store: requests for one key, and what all routes for keys share. What etcd's API needs too is in
 * {@link dev.ashlar.store.api}.
 *
 * <p>The way of a request: {@link dev.ashlar.store.http.KvRoute} parses it and refuses what is not valid, then
 * {@link dev.ashlar.store.http.Writes} or {@link dev.ashlar.store.http.Reads} serves it through the
 * {@link dev.ashlar.store.forward.LeaderClient}. All of it runs on the event loop of the connection and never blocks;
 * the engine may answer on another event loop, and every answer returns to that of the connection first.
 *
 * <p>Calls that are more than one key are in {@code http.command} (writes), {@code http.scan} (lists) and
 * {@code http.watch}. They use this package, which knows none of them.
 */
package dev.ashlar.store.http;
