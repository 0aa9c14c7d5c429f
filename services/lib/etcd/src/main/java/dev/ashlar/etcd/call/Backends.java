package dev.ashlar.etcd.call;

import io.vertx.core.Future;

/** The keyspaces of the cluster. Each request asks once, before its body is read. */
public interface Backends {
    /**
     * Authenticates a caller, and finds the keyspace that its host name or token selects. Always the same object for the same
     * keyspace. Fails with an {@link dev.ashlar.mvcc.EtcdException} when the caller may not use a keyspace.
     */
    Future<Backend> of(Caller caller);

    /** The same for a call that needs no login. A caller who may not use a keyspace becomes a {@link Backend#isGuest guest}. */
    default Future<Backend> forPublicCall(Caller caller) {
        return of(caller);
    }
}
