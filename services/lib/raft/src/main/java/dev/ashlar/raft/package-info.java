/**
 * The consensus engine as seen by the rest of the product: {@link dev.ashlar.raft.RaftHost} (one per process),
 * {@link dev.ashlar.raft.ReplicatedGroup} (one per shard replica) and {@link dev.ashlar.raft.StateMachine} (the
 * replicated state). MicroRaft, the log and the transport are visible only inside this module.
 *
 * <p>{@code engine} runs the groups, {@code log} is the write-ahead log that all groups of a process share,
 * {@code transport} carries messages and snapshot files between processes, {@code wire} encodes messages, {@code state}
 * is a base for state machines on RocksDB.
 */
package dev.ashlar.raft;
