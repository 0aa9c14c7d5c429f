package dev.ashlar.etcd.call;

import io.vertx.core.Future;

/** The keyspaces of the cluster. */
public interface Backends {
    /**
     * The keyspace that a client means by the host name with which it has found this store. Always the same object for the
     * same keyspace. Fails with an {@link dev.ashlar.etcd.state.EtcdException} when there is none.
     */
    Future<Backend> of(String host);
}
