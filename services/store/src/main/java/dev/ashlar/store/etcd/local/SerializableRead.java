package dev.ashlar.store.etcd.local;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.vertx.core.Future;

/**
 * The wait before a serializable read, which needs no majority. A follower still catches up when it can, which takes a
 * moment at most, so that a client usually reads the writes that it made at other stores, as it does in etcd.
 */
final class SerializableRead {
    private SerializableRead() {}

    /**
     * Completes when the local replica may serve the read.
     *
     * @param canServe whether the replica runs, and has the keyspace and the revision that the read asks for. A new leader
     *     may lack what its predecessor has acknowledged
     * @param catchUp waits for the read index
     */
    static Future<Void> ready(boolean leads, BooleanSupplier canServe, Supplier<Future<Void>> catchUp) {
        if (leads && canServe.getAsBoolean()) {
            return Future.succeededFuture();
        }
        return catchUp.get()
                .recover(behind -> canServe.getAsBoolean() ? Future.succeededFuture() : Future.failedFuture(behind));
    }
}
