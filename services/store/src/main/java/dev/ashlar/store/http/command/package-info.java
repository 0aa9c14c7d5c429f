/**
 * Writes other than a single put or delete: {@code /v1/txn}, {@code /v1/batch}, {@code /v1/locks} and range deletion.
 *
 * <ol>
 *   <li>Each route parses its request into {@link dev.ashlar.store.kv.command.KvCommand}s. A command's effect is
 *       decided when its shard applies it; this package keeps no state of keys or locks.
 *   <li>The {@link dev.ashlar.store.forward.LeaderClient} submits the commands locally, or forwards them to the leader,
 *       where {@link dev.ashlar.store.http.command.CommandsRoute} receives them. A command that may have been applied
 *       is retried only with an idempotency key.
 *   <li>A transaction is atomic, and a batch is not. {@link dev.ashlar.store.http.command.BatchPipe} bounds the memory
 *       that a batch uses, however many items it has.
 *   <li>A lock in a keyspace is no command: {@link dev.ashlar.store.http.command.KeyspaceLocks} builds it from calls of
 *       etcd's API.
 * </ol>
 */
package dev.ashlar.store.http.command;
