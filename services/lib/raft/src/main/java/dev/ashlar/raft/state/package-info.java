/**
 * Base class for state machines on RocksDB: {@link dev.ashlar.raft.state.RocksStateMachine}, with one database per
 * replica, and {@link dev.ashlar.raft.state.RocksResources}, the memory and threads that all databases of a process
 * share. {@link dev.ashlar.raft.state.LiveDatabase} opens, writes and replaces the database of a replica, and
 * {@link dev.ashlar.raft.state.StateDatabase} reads it.
 *
 * <p>The store (one instance per shard replica) and the coordinator (one instance) extend the class, and the engine
 * drives it. RocksDB's own log is disabled, because the Raft log serves as the log. Applied entries are written in one
 * batch together with their index, so a crash takes the state back to an earlier index, but never to a part of an
 * entry.
 *
 * <p>The package does not interpret commands, and no other package of the product writes to RocksDB.
 */
package dev.ashlar.raft.state;
