package dev.ashlar.etcd.server;

import java.util.Optional;

import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.call.Checks;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.proto.LeaderRequest;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.proto.WatchRequest;
import dev.ashlar.etcd.proto.WatchResponse;
import dev.ashlar.etcd.watch.EventPart;
import dev.ashlar.etcd.watch.WatchStream;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;

/** Answers to all calls that have a stream of answers, for gRPC and JSON. Belongs to one event loop. */
final class StreamCalls {
    /** Receiver of a client's requests. */
    interface Requests {
        void receive(Message request);

        /** No more requests come. */
        default void end() {}

        /** Whether another request is welcome. A client whose requests are not read is slowed down by flow control. */
        default boolean isReady() {
            return true;
        }

        /** Has a task run each time {@link #isReady} has turned true. */
        default void whenReady(Runnable task) {}
    }

    /** A request stays in memory while its stream runs, and so do the requests that are made from it. */
    private static final int REQUEST_COPIES = 3;

    private final Vertx vertx;
    private final Backend backend;
    private final Streams streams;
    private final KeepAlivePacer pacer;

    StreamCalls(Vertx vertx, Backend backend, Streams streams) {
        this.vertx = vertx;
        this.backend = backend;
        this.streams = streams;
        this.pacer = KeepAlivePacer.of(vertx, backend::leaseLeftMs);
    }

    /** Begins a call. Throws an {@link EtcdException} when there are too many. */
    Requests open(Method method, Caller caller, MessageStream answers) {
        return switch (method) {
            case WATCH -> watch(caller, answers);
            case LEASE_KEEP_ALIVE -> new KeepAlives(backend, caller, answers, pacer);
            case OBSERVE ->
                one(
                        caller,
                        answers,
                        (request, calls) ->
                                Observation.run(backend, calls, ((LeaderRequest) request).getName(), answers));
            case RANGE ->
                one(caller, answers, (request, _) -> new LargeRange(
                                vertx, backend, caller, (RangeRequest) request, answers, LargeRange.STALL_MS)
                        .run());
            case RANGE_STREAM ->
                one(
                        caller,
                        answers,
                        (request, calls) -> RangeStream.run(backend, calls, caller, (RangeRequest) request, answers));
            case SNAPSHOT ->
                one(
                        caller,
                        answers,
                        (request, calls) ->
                                SnapshotStream.run(vertx.getOrCreateContext(), backend, calls, caller, answers));
            default -> throw EtcdError.NOT_SERVED.exception();
        };
    }

    // ---- Calls with one request

    private interface Answering {
        /** Sends all answers. */
        Future<Void> to(Message request, SubCalls calls);
    }

    private Requests one(Caller caller, MessageStream answers, Answering answering) {
        return request -> answered(caller, request, answering)
                .onSuccess(all -> answers.end(Optional.empty()))
                .onFailure(cause -> answers.end(Optional.of(Refusals.errorOf(cause))));
    }

    private Future<Void> answered(Caller caller, Message request, Answering answering) {
        try {
            backend.permit(caller, request);
            Checks.check(request);
            Runnable end = backend.load().stream();
            return Future.succeededFuture()
                    .map(admitted -> backend.load()
                            .take(Resource.SESSION_BYTES, REQUEST_COPIES * (long) request.getSerializedSize()))
                    .compose(memory -> Future.succeededFuture(new SubCalls(vertx, backend, caller, request))
                            .compose(calls -> answering.to(request, calls))
                            .onComplete(done -> memory.close()))
                    .onComplete(done -> end.run());
        } catch (EtcdException refused) {
            return Future.failedFuture(refused);
        }
    }

    // ---- Watches

    private Requests watch(Caller caller, MessageStream answers) {
        WatchStream stream = streams.open(caller, vertx.getOrCreateContext(), new WatchStream.Out() {
            @Override
            public void send(WatchResponse answer) {
                answers.send(answer.toByteArray());
            }

            @Override
            public void send(EventPart part) {
                answers.send(part);
            }

            @Override
            public boolean copiesEvents() {
                return answers.copiesEvents();
            }

            @Override
            public boolean isFull() {
                return answers.isFull();
            }

            @Override
            public void fail(EtcdError error) {
                answers.end(Optional.of(error));
            }

            @Override
            public void permit(WatchRequest request) {
                backend.permit(caller, request);
            }
        });
        answers.whenRead(stream::proceed);
        caller.gone().onComplete(left -> streams.close(stream));
        return new Requests() {
            @Override
            public void receive(Message request) {
                stream.receive((WatchRequest) request);
            }

            /** As in etcd, the watches go on after the last request. Without a watch, nothing can happen any more. */
            @Override
            public void end() {
                stream.whenEmpty(() -> {
                    streams.close(stream);
                    answers.end(Optional.empty());
                });
            }

            @Override
            public boolean isReady() {
                return stream.isReady();
            }

            @Override
            public void whenReady(Runnable task) {
                stream.whenReady(task);
            }
        };
    }
}
