/**
 * Commands of the HTTP API on their way to the log of their shard: puts, deletions, transactions, batches and locks.
 * {@link dev.ashlar.store.forward.command.CommandProtocol} translates them for the
 * {@link dev.ashlar.store.forward.LeaderClient}, and {@link dev.ashlar.store.forward.command.LocalCommands} executes them
 * on the leader. Nothing here knows the requests of clients.
 */
package dev.ashlar.store.forward.command;
