/**
 * Keyspaces of a shard: their commands in its log and their rows in its database. Keyspaces use the shard's Raft group, so
 * placement, repair, draining and the comparison of replicas apply to them unchanged. What a command does is in
 * {@link dev.ashlar.mvcc}.
 */
package dev.ashlar.store.keyspace;
