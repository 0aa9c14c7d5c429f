package dev.ashlar.store.api;

import io.vertx.core.Future;

import dev.ashlar.etcd.call.Backend;

/** The keyspaces by their names. Both ports find them here, so a keyspace has one rate limit and one share of the memory. */
public interface KeyspaceDirectory {
    /** @param backend has the limits of the keyspace at this store, and its changes */
    record Entry(int number, Backend backend) {}

    /**
     * Finds a keyspace, if need be by asking the leader. Must be called on an event loop, and completes on the same one. Fails
     * with an {@link dev.ashlar.common.error.ApiException}.
     */
    Future<Entry> find(String name);
}
