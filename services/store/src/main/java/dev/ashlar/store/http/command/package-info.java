/**
 * Writes that are more than one key: {@code /v1/txn}, {@code /v1/batch}, {@code /v1/locks} and the deletion of a range.
 *
 * <ol>
 *   <li>Each route reads its request and makes {@link dev.ashlar.store.kv.command.KvCommand}s of it. What a command does is
 *       decided when the log of its shard applies it; nothing here keeps any state of keys or locks.
 *   <li>The {@link dev.ashlar.store.forward.LeaderClient} submits the commands here or sends them to the store that
 *       leads their shard, where {@link dev.ashlar.store.http.command.CommandsRoute} receives them. A command that may
 *       have been applied is sent again only with an idempotency key.
 *   <li>A transaction is atomic, a batch is not: its {@link dev.ashlar.store.http.command.BatchPipe} bounds the memory
 *       of a request of any length.
 * </ol>
 */
package dev.ashlar.store.http.command;
