package dev.ashlar.etcd.server;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.call.Checks;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.http.Exchange;
import dev.ashlar.etcd.state.EtcdError;
import dev.ashlar.etcd.state.EtcdException;

/** The JSON gateway of etcd's API. Belongs to one event loop. */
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

    void handle(Exchange request) {
        Optional<Method> method = Method.at(request.path());
        if (method.isEmpty()) {
            new Pages(backend).handle(request);
        } else if (!request.method().equals("POST")) {
            Refusals.send(request, EtcdError.NOT_SERVED);
        } else {
            request.read(
                    BODY_BYTES_MAX,
                    body -> answer(request, method.get(), new String(body, StandardCharsets.UTF_8)),
                    () -> Refusals.send(request, EtcdError.REQUEST_TOO_LARGE));
        }
    }

    private void answer(Exchange request, Method method, String body) {
        Caller caller = caller(request);
        try {
            List<Message> messages = Json.read(body, method.request());
            switch (method.by()) {
                case STREAM -> stream(request, method, messages, caller);
                default ->
                    calls.answer(method, messages.getFirst(), caller).onComplete(answer -> {
                        if (answer.succeeded()) {
                            converted(answer.result(), method.answer())
                                    .onComplete(text -> Refusals.json(request, 200, text.result()));
                        } else {
                            Refusals.send(request, Refusals.errorOf(answer.cause()));
                        }
                    });
            }
        } catch (EtcdException refused) {
            Refusals.send(request, refused.error());
        }
    }

    /** The conversion of a large answer would hold up the other connections of this event loop. */
    private Future<String> converted(byte[] answer, Message type) {
        return answer.length < LONG_BYTES
                ? Future.succeededFuture(Json.write(answer, type))
                : vertx.executeBlocking(() -> Json.write(answer, type), false);
    }

    private static Caller caller(Exchange request) {
        String header = request.header("authorization");
        return Callers.of(request, header.startsWith(BEARER) ? header.substring(BEARER.length()) : header);
    }

    // ---- Streams: one JSON object a line

    private void stream(Exchange request, Method method, List<Message> requests, Caller caller) {
        requests.forEach(one -> backend.permit(caller, one));
        StreamCalls.Requests stream = streams.open(method, caller, new Lines(request, method));
        request.begin("application/json");
        (method.takesMany() ? requests : requests.subList(0, 1)).forEach(stream::receive);
        stream.end();
    }

    /** Client of a stream. */
    private record Lines(Exchange request, Method method) implements AnswerStream {
        @Override
        public void send(byte[] answer) {
            line("result", Json.write(answer, method.answer()));
        }

        private void line(String name, String json) {
            request.write(("{\"" + name + "\":" + json + "}\n").getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public boolean isFull() {
            return request.isFull();
        }

        @Override
        public void whenRead(Runnable task) {
            request.whenRead(task);
        }

        @Override
        public void end(Optional<EtcdError> error) {
            error.ifPresent(problem -> line("error", Refusals.problem(problem)));
            request.end();
        }
    }
}
