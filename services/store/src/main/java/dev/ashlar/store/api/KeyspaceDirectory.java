package dev.ashlar.store.api;

import io.vertx.core.Future;

import dev.ashlar.etcd.call.Backend;

/**
 * Finds keyspaces by name. The HTTP and etcd APIs share this directory, so that requests through either API count
 * against the same per-keyspace rate limit and memory budget.
 */
public interface KeyspaceDirectory {
    /**
     * A keyspace's numeric ID, and the backend that serves its requests at this store. The backend holds the keyspace's
     * limits and its change feed.
     */
    record Entry(int number, Backend backend) {}

    /**
     * Finds a keyspace, if need be by asking the leader. Must be called on an event loop, and completes on the same one. Fails
     * with an {@link dev.ashlar.common.error.ApiException}.
     */
    Future<Entry> find(String name);
}
