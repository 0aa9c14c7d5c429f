/**
 * The storage engine of both APIs: the MVCC tables of keyspaces. A {@link dev.ashlar.mvcc.Keyspace} works on any {@link
 * dev.ashlar.mvcc.Table}: on the rows of a shard as its engine changes them, on a view of them for reads, and on
 * memory in tests. This package knows nothing of Raft or sockets, and no result depends on a clock.
 */
package dev.ashlar.mvcc;
