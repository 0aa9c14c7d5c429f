/**
 * Connects {@link dev.ashlar.etcd.server} to the store: chooses the keyspace of a call, and takes the call to a replica.
 */
package dev.ashlar.store.etcd.adapter;
