/**
 * The HTTP API of a store: requests for one key, and the code that all routes for keys share. Code that etcd's API also
 * needs is in {@link dev.ashlar.store.api}.
 *
 * <p>{@link dev.ashlar.store.http.KvRoute} parses and validates a request. Then {@link dev.ashlar.store.http.Writes} or
 * {@link dev.ashlar.store.http.Reads} serves it through the {@link dev.ashlar.store.forward.LeaderClient}. These
 * classes run on the connection's event loop and never block. A result from the Raft engine's event loop returns to the
 * connection's before the response is written.
 *
 * <p>Routes for several keys are in {@code http.command} (writes), {@code http.scan} (lists) and {@code http.watch}.
 * This package depends on none of them.
 */
package dev.ashlar.store.http;
