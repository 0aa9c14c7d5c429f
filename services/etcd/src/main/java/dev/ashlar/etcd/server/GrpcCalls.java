package dev.ashlar.etcd.server;

import java.util.Optional;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerOptions;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.GrpcServerResponse;

import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.call.Checks;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.state.EtcdError;
import dev.ashlar.etcd.state.EtcdException;

/** The gRPC side of etcd's API. Belongs to one event loop. */
final class GrpcCalls {
    /** A longer message is refused while it comes; up to this size it gets etcd's own error. */
    private static final long MESSAGE_BYTES_MAX = Checks.REQUEST_BYTES_MAX + (512 << 10);

    private final Calls calls;
    private final StreamCalls streams;
    private final GrpcServer server;
    /** Sender of the request that is being handled; the framework does not pass it on. */
    private Caller caller;

    GrpcCalls(Vertx vertx, Calls calls, StreamCalls streams) {
        this.calls = calls;
        this.streams = streams;
        this.server = GrpcServer.server(vertx, new GrpcServerOptions().setMaxMessageSize(MESSAGE_BYTES_MAX))
                .callHandler(this::handle);
    }

    void handle(HttpServerRequest request) {
        Promise<Void> gone = Promise.promise();
        request.response().closeHandler(closed -> gone.tryComplete());
        String token = request.getHeader("token");
        caller = Callers.of(request, token == null ? "" : token, gone.future());
        server.handle(request);
    }

    private void handle(GrpcServerRequest<Buffer, Buffer> call) {
        Caller sender = caller;
        Optional<Method> method = Method.named(call.fullMethodName());
        if (method.isEmpty()) {
            end(call.response(), EtcdError.NOT_SERVED);
            return;
        }
        switch (method.get().by()) {
            case STREAM -> stream(call, method.get(), sender);
            default -> call.handler(body -> answer(call, method.get(), body, sender));
        }
    }

    private void answer(GrpcServerRequest<Buffer, Buffer> call, Method method, Buffer body, Caller caller) {
        parse(method, body)
                .compose(request -> calls.answer(method, request, caller))
                .onComplete(answer -> {
                    if (caller.gone().isComplete()) {
                        return;
                    }
                    if (answer.succeeded()) {
                        call.response().end(Buffer.buffer(answer.result()));
                    } else {
                        end(call.response(), Refusals.errorOf(answer.cause()));
                    }
                });
    }

    private static Future<Message> parse(Method method, Buffer body) {
        try {
            return Future.succeededFuture(method.parse(body.getBytes()));
        } catch (InvalidProtocolBufferException broken) {
            return Future.failedFuture(EtcdError.NOT_A_REQUEST.exception());
        }
    }

    private static void end(GrpcServerResponse<Buffer, Buffer> response, EtcdError error) {
        response.status(GrpcStatus.valueOf(error.code().number()))
                .statusMessage(error.text())
                .end();
    }

    // ---- Streams

    private void stream(GrpcServerRequest<Buffer, Buffer> call, Method method, Caller caller) {
        AnswerStream answers = new Answers(call.response(), caller);
        try {
            StreamCalls.Requests requests = streams.open(method, caller, answers);
            call.handler(body -> parse(method, body)
                    .onSuccess(requests::receive)
                    .onFailure(broken -> answers.end(Optional.of(Refusals.errorOf(broken)))));
            call.endHandler(end -> requests.end());
        } catch (EtcdException refused) {
            answers.end(Optional.of(refused.error()));
        }
    }

    /** Client of a stream. */
    private record Answers(GrpcServerResponse<Buffer, Buffer> response, Caller caller) implements AnswerStream {
        private boolean isOver() {
            return caller.gone().isComplete();
        }

        @Override
        public void send(byte[] answer) {
            if (!isOver()) {
                response.write(Buffer.buffer(answer));
            }
        }

        @Override
        public boolean isFull() {
            return response.writeQueueFull();
        }

        @Override
        public void whenRead(Runnable task) {
            response.drainHandler(drained -> task.run());
        }

        @Override
        public void end(Optional<EtcdError> error) {
            if (!isOver()) {
                error.ifPresentOrElse(problem -> GrpcCalls.end(response, problem), response::end);
            }
        }
    }
}
