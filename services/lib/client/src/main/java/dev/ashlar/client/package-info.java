/**
 * The Java client of Ashlar. Begin with {@link dev.ashlar.client.AshlarClient}; the exceptions are in
 * {@link dev.ashlar.client.error}.
 *
 * <ul>
 *   <li><b>Routing.</b> A request goes to the leader of its key's shard if the client knows and reaches that store.
 *       Otherwise it goes to the given endpoints in turn, which forward it.
 *   <li><b>Retries.</b> A call is retried until its timeout after a failed connection, 429, 502, 503
 *       ({@code no_leader}, {@code draining}) and 504, with backoff and {@code Retry-After}. A write keeps its
 *       {@code Idempotency-Key}, so it is applied once.
 *   <li><b>Outcomes.</b> A call returns its result, or throws an exception with a stable code. A write is never
 *       reported as refused if an earlier attempt may have been applied.
 *   <li><b>Recipes.</b> {@link dev.ashlar.client.HeldLock}, {@link dev.ashlar.client.Election},
 *       {@link dev.ashlar.client.Registration} and {@link dev.ashlar.client.PrefixCache} work alike in {@code /v1/kv}
 *       and in a keyspace. The last three retry until they are closed.
 *   <li><b>Logging.</b> The client logs to the {@link java.lang.System.Logger} {@code dev.ashlar.client}: failures of
 *       recipes as warnings, their recovery and changes of leadership as information, and retries for debugging.
 * </ul>
 *
 * <p>The client needs Java 17, no class of the servers, and no configuration for native images.
 */
package dev.ashlar.client;
