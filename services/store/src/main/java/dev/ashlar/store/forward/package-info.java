/**
 * Requests to other stores: the address of each shard's leader, and the connections to it.
 *
 * <p>{@link dev.ashlar.store.forward.Forwarder} sends a request once over a pooled connection and reports exactly what
 * happened to it. The caller decides whether to retry, since it knows which requests may be sent twice. Event loops
 * only.
 */
package dev.ashlar.store.forward;
