package dev.ashlar.etcd.server;

import io.vertx.core.Vertx;

import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.http.Exchange;
import dev.ashlar.etcd.http.Http2Stream;

/** What serves the clients of one keyspace on one event loop. */
final class Service {
    private static final long IDLE_NANOS = 600_000_000_000L;

    private final Streams streams;
    private final GrpcCalls grpc;
    private final JsonCalls json;
    private long usedNanos;

    Service(Vertx vertx, Backend backend) {
        Calls calls = new Calls(vertx, backend);
        streams = new Streams(backend);
        StreamCalls streamCalls = new StreamCalls(vertx, backend, streams);
        grpc = new GrpcCalls(calls, streamCalls);
        json = new JsonCalls(vertx, calls, streamCalls, backend);
    }

    void handle(Exchange request) {
        usedNanos = System.nanoTime();
        if (Refusals.isGrpc(request)) {
            grpc.handle((Http2Stream) request);
        } else {
            json.handle(request);
        }
    }

    void check() {
        streams.check();
    }

    void notifyProgress() {
        streams.notifyProgress();
    }

    /** Sends the clients of streams to another store. */
    void endStreams() {
        streams.failAll();
    }

    /** Whether nobody has used it for so long that no answer can be on its way. */
    boolean isIdle() {
        return streams.size() == 0 && System.nanoTime() - usedNanos > IDLE_NANOS;
    }
}
