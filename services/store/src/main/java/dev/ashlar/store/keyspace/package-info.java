/**
 * Keyspaces of a shard: their commands in its log and their rows in its database. Keyspaces use the shard's Raft group, so
 * placement, repair, draining and the comparison of replicas apply to them unchanged. What a command does is in
 * {@link dev.ashlar.mvcc}.
 *
 * <p>Commands of keyspaces need data format 3. They are submitted only when the cluster is finalized at that format, since
 * a store that does not know them would ignore them.
 */
package dev.ashlar.store.keyspace;
