/**
 * The path of a request to the leader of its shard, for both APIs.
 *
 * <p>{@link dev.ashlar.store.forward.LeaderClient} is the entry. It executes a request on this store or forwards it,
 * batches, and retries what is safe to retry. Each family of requests brings a {@link dev.ashlar.store.forward.Protocol},
 * which only translates.
 *
 * <p>Below it, {@link dev.ashlar.store.forward.Leaders} knows the address of each leader, and
 * {@link dev.ashlar.store.forward.Forwarder} sends one HTTP request once and reports exactly what happened to it. Event
 * loops only.
 */
package dev.ashlar.store.forward;
