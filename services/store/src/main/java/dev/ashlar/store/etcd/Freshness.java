package dev.ashlar.store.etcd;

import java.util.function.BooleanSupplier;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import com.google.protobuf.Message;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;

import dev.ashlar.etcd.call.RequestMapper;
import dev.ashlar.etcd.state.EtcdError;
import dev.ashlar.store.keyspace.KeyspaceSubmission;
import dev.ashlar.store.replica.Replica;
import dev.ashlar.store.replica.Replicas;

/** Read barriers of etcd's API: they complete when the local replica is recent enough for a request. On event loops. */
@Singleton
class Freshness {
    private final Vertx vertx;
    private final Replicas replicas;

    @Inject
    Freshness(Vertx vertx, Replicas replicas) {
        this.vertx = vertx;
        this.replicas = replicas;
    }

    /** Completes when the replica may serve a request. */
    Future<Void> forRequest(Replica replica, int number, Message request) {
        if (!hasKeyspaces() || !RequestMapper.isSerializable(request)) {
            return confirmed(replica);
        }
        BooleanSupplier canServe = () -> !replica.stopped()
                && replica.kv()
                        .keyspaces()
                        .get(number)
                        .filter(keyspace -> keyspace.revision() >= RequestMapper.revisionNeeded(request))
                        .isPresent();
        return SerializableRead.ready(replica.leads(), canServe, () -> confirmed(replica));
    }

    /** Completes when the replica has every write that was acknowledged before the call. */
    Future<Void> confirmed(Replica replica) {
        if (!hasKeyspaces()) {
            return Future.failedFuture(EtcdError.NOT_FINALIZED.exception());
        }
        if (replica.group().leaseValid()) {
            return Future.succeededFuture();
        }
        Promise<Void> confirmed = Promise.promise();
        Context context = vertx.getOrCreateContext();
        replica.group()
                .readBarrier(
                        () -> context.runOnContext(now -> confirmed.tryComplete()),
                        failure -> context.runOnContext(now -> confirmed.tryFail(EtcdError.NO_LEADER.exception())));
        return confirmed.future();
    }

    private boolean hasKeyspaces() {
        return replicas.format() >= KeyspaceSubmission.FORMAT;
    }
}
