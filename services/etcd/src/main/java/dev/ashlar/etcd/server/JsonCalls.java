package dev.ashlar.etcd.server;

import java.util.List;
import java.util.Optional;

import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;

import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.call.Checks;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.state.EtcdError;
import dev.ashlar.etcd.state.EtcdException;

/**
 * The JSON gateway of etcd's API, and the pages beside it that tools ask for: {@code /version}, {@code /health}, {@code
 * /livez} and {@code /readyz}. Belongs to one event loop.
 */
final class JsonCalls {
    /** Base64 and names make a request longer than its message. */
    private static final int BODY_BYTES_MAX = 2 * Checks.REQUEST_BYTES_MAX;

    private static final int LONG_BYTES = 64 << 10;
    private static final String BEARER = "Bearer ";

    private final Vertx vertx;
    private final Backend backend;
    private final Calls calls;
    private final StreamCalls streams;

    JsonCalls(Vertx vertx, Calls calls, StreamCalls streams, Backend backend) {
        this.vertx = vertx;
        this.backend = backend;
        this.calls = calls;
        this.streams = streams;
    }

    void handle(HttpServerRequest request) {
        String path = String.valueOf(request.path());
        Optional<Method> method = Method.at(path);
        if (method.isEmpty()) {
            page(request, path);
        } else if (!request.method().equals(HttpMethod.POST)) {
            refuse(request.response(), EtcdError.NOT_SERVED);
        } else {
            read(request, body -> answer(request, method.get(), body));
        }
    }

    private interface WithBody {
        void take(String body);
    }

    private static void read(HttpServerRequest request, WithBody then) {
        Buffer body = Buffer.buffer();
        request.handler(chunk -> {
            if (body.length() + chunk.length() > BODY_BYTES_MAX) {
                request.handler(rest -> {});
                request.endHandler(end -> {});
                refuse(request.response().putHeader("Connection", "close"), EtcdError.REQUEST_TOO_LARGE);
            } else {
                body.appendBuffer(chunk);
            }
        });
        request.endHandler(end -> then.take(body.toString()));
    }

    private void answer(HttpServerRequest request, Method method, String body) {
        HttpServerResponse response = request.response();
        Promise<Void> gone = Promise.promise();
        response.closeHandler(closed -> gone.tryComplete());
        Caller caller = caller(request, gone.future());
        try {
            List<Message> messages = Json.read(body, method.request());
            switch (method.by()) {
                case STREAM -> stream(response, method, messages, caller);
                default ->
                    calls.answer(method, messages.getFirst(), caller).onComplete(answer -> {
                        if (answer.succeeded()) {
                            converted(answer.result(), method.answer())
                                    .onComplete(text -> Refusals.json(response, 200, text.result()));
                        } else {
                            refuse(response, Refusals.errorOf(answer.cause()));
                        }
                    });
            }
        } catch (EtcdException refused) {
            refuse(response, refused.error());
        }
    }

    /** The conversion of a large answer would hold up the other connections of this event loop. */
    private Future<String> converted(byte[] answer, Message type) {
        return answer.length < LONG_BYTES
                ? Future.succeededFuture(Json.write(answer, type))
                : vertx.executeBlocking(() -> Json.write(answer, type), false);
    }

    private static Caller caller(HttpServerRequest request, Future<Void> gone) {
        String header = request.getHeader("Authorization");
        String token = header == null ? "" : header.startsWith(BEARER) ? header.substring(BEARER.length()) : header;
        return Callers.of(request, token, gone);
    }

    // ---- Streams: one JSON object a line

    private void stream(HttpServerResponse response, Method method, List<Message> requests, Caller caller) {
        requests.forEach(request -> backend.permit(caller, request));
        StreamCalls.Requests stream = streams.open(method, caller, new Lines(response, method));
        response.setChunked(true).putHeader("Content-Type", "application/json");
        requests.forEach(stream::receive);
        stream.end();
    }

    /** Client of a stream. */
    private record Lines(HttpServerResponse response, Method method) implements AnswerStream {
        private boolean isOver() {
            return response.closed() || response.ended();
        }

        @Override
        public void send(byte[] answer) {
            if (!isOver()) {
                response.write("{\"result\":" + Json.write(answer, method.answer()) + "}\n");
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
                error.ifPresentOrElse(
                        problem -> response.end("{\"error\":" + Refusals.problem(problem) + "}\n"), response::end);
            }
        }
    }

    // ---- Pages and errors

    private void page(HttpServerRequest request, String path) {
        HttpServerResponse response = request.response();
        switch (path) {
            case "/version" ->
                Refusals.json(
                        response,
                        200,
                        new JsonObject()
                                .put("etcdserver", Backend.VERSION)
                                .put("etcdcluster", Backend.VERSION)
                                .encode());
            case "/health" ->
                backend.current()
                        .onComplete(current -> Refusals.json(
                                response,
                                current.succeeded() ? 200 : 503,
                                new JsonObject()
                                        .put("health", String.valueOf(current.succeeded()))
                                        .put(
                                                "reason",
                                                current.succeeded()
                                                        ? ""
                                                        : Refusals.errorOf(current.cause())
                                                                .text())
                                        .encode()));
            case "/livez" -> response.end("ok\n");
            case "/readyz" ->
                backend.current().onComplete(current -> response.setStatusCode(current.succeeded() ? 200 : 503)
                        .end(current.succeeded() ? "ok\n" : "no leader\n"));
            default -> {
                if (path.startsWith("/v3")) {
                    Refusals.json(response, 404, Refusals.problem(5, "Not Found"));
                } else {
                    response.setStatusCode(404).end("404 page not found\n");
                }
            }
        }
    }

    private static void refuse(HttpServerResponse response, EtcdError error) {
        Refusals.json(response, error.code().httpStatus(), Refusals.problem(error));
    }
}
