package dev.ashlar.etcd.server;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.Future;

import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.load.EtcdLoad;
import dev.ashlar.etcd.proto.HealthCheckRequest;
import dev.ashlar.etcd.proto.HealthCheckResponse;
import dev.ashlar.etcd.proto.HealthCheckResponse.ServingStatus;
import dev.ashlar.etcd.proto.HealthListResponse;
import dev.ashlar.mvcc.EtcdError;

/**
 * gRPC's health service for one keyspace. As in etcd, the only service that it knows has the empty name. Its calls need no
 * login, so they take nothing from the limits of the keyspace. Belongs to one event loop.
 */
final class Health {
    private final Backend backend;
    /** The open calls of {@code Health/Watch}, with the status that each was told last. */
    private final Map<MessageStream, ServingStatus> watches = new HashMap<>();

    Health(Backend backend) {
        this.backend = backend;
    }

    /** The response to {@code Health/Check} or {@code Health/List}. */
    Future<ByteString> answer(Method method, Message request, Caller caller) {
        if (!isKnown(request)) {
            return Future.failedFuture(EtcdError.UNKNOWN_SERVICE.exception());
        }
        return EtcdLoad.strangersRequest(
                backend.load(), request.getSerializedSize(), caller.gone(), () -> probe(method));
    }

    private Future<ByteString> probe(Method method) {
        return backend.current().transform(current -> {
            HealthCheckResponse one = response(current.succeeded() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
            Message response = method == Method.HEALTH
                    ? one
                    : HealthListResponse.newBuilder()
                            .addStatuses(HealthListResponse.Entry.newBuilder().setValue(one))
                            .build();
            return Future.succeededFuture(response.toByteString());
        });
    }

    private static boolean isKnown(Message request) {
        return ((HealthCheckRequest) request).getService().isEmpty();
    }

    private static HealthCheckResponse response(ServingStatus status) {
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }

    /** Begins a call of {@code Health/Watch}. Throws when there are too many streams. */
    void watch(Message request, Caller caller, MessageStream client) {
        Runnable release = backend.load().strangers().stream();
        tell(client, isKnown(request) ? status() : ServingStatus.SERVICE_UNKNOWN);
        caller.gone().onComplete(left -> {
            watches.remove(client);
            release.run();
        });
    }

    private ServingStatus status() {
        return backend.problem().isEmpty() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    }

    private void tell(MessageStream client, ServingStatus status) {
        if (watches.put(client, status) != status) {
            client.send(response(status).toByteArray());
        }
    }

    /** Tells the watches when the status has changed. Must be called now and then. */
    void check() {
        for (Map.Entry<MessageStream, ServingStatus> watch : Map.copyOf(watches).entrySet()) {
            if (watch.getValue() != ServingStatus.SERVICE_UNKNOWN
                    && !watch.getKey().isFull()) {
                tell(watch.getKey(), status());
            }
        }
    }

    /** Ends the watches, which would keep their connections open. */
    void endAll() {
        List.copyOf(watches.keySet()).forEach(client -> client.end(Optional.of(EtcdError.STOPPING)));
    }
}
