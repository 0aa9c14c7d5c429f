/** Limits for what the clients of one keyspace may use of a store, so that the other keyspaces go on whatever they do. */
package dev.ashlar.etcd.load;
