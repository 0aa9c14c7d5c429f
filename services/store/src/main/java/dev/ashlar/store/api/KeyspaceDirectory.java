package dev.ashlar.store.api;

import io.vertx.core.Future;

import dev.ashlar.etcd.call.Backend;

/**
 * Finds keyspaces by name. The HTTP and etcd APIs share this directory, so that requests through either API count
 * against the same per-keyspace rate limit and memory budget.
 */
public interface KeyspaceDirectory {
    /**
     * A keyspace's numeric ID, and the object that executes its requests at this store. That object holds the
     * keyspace's limits and the stream of changes that its watches read.
     */
    record Entry(int number, Backend backend) {}

    /**
     * Finds a keyspace by name. If this store does not know the name, asks the leader of shard 0, the shard that stores
     * all keyspaces. Must be called on an event loop, and completes on the same one. Fails with an
     * {@link dev.ashlar.common.error.ApiException} if the name is invalid, the keyspace does not exist, or the leader
     * cannot be reached.
     */
    Future<Entry> find(String name);
}
