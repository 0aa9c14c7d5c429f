package dev.ashlar.etcd.server;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;
import dev.ashlar.etcd.call.Checks;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.feed.EventBatch;
import dev.ashlar.etcd.http.Exchange;
import dev.ashlar.etcd.watch.EventPart;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;

/** One call by etcd's JSON gateway. The responses of a stream are one JSON object a line. */
final class JsonCodec implements Codec {
    /** Base64 and names make a request longer than its message. */
    private static final int BODY_BYTES_MAX = 2 * Checks.REQUEST_BYTES_MAX;

    private static final int LONG_BYTES = 64 << 10;
    /** The encoded response, its copy in one array, and its text, which Base64 and names make half as long again. */
    private static final double CONVERSION_COPIES = 3.5;

    private final Vertx vertx;
    private final Exchange exchange;
    private final Method method;
    private final Predicate<Exchange> origins;
    private boolean isRead;
    private boolean hasBegun;
    private boolean isInLine;
    /** Null unless a response in parts has begun, and lacks its last part. */
    private JsonWriter unfinished;

    /** @param origins whether a request is not that of a foreign web page */
    JsonCodec(Vertx vertx, Exchange exchange, Method method, Predicate<Exchange> origins) {
        this.vertx = vertx;
        this.exchange = exchange;
        this.method = method;
        this.origins = origins;
    }

    @Override
    public Method method() {
        if (!exchange.method().equals("POST")) {
            throw EtcdError.NOT_SERVED.exception();
        }
        if (!origins.test(exchange)) {
            throw EtcdError.FOREIGN_PAGE.exception();
        }
        return method;
    }

    @Override
    public String metadata(String name) {
        return exchange.header(name.startsWith("grpc-") ? name : "grpc-metadata-" + name);
    }

    // ---- Requests

    /** The requests of a stream are all in one body of a bounded size, so they need no backpressure. */
    @Override
    public void read(Receiver receiver) {
        if (!isRead) {
            isRead = true;
            exchange.read(
                    BODY_BYTES_MAX,
                    body -> deliver(body, receiver),
                    () -> receiver.fail(EtcdError.REQUEST_TOO_LARGE.exception()));
        }
    }

    private void deliver(byte[] body, Receiver receiver) {
        try {
            List<Message> requests = Json.read(body, method);
            if (method.by() == Method.By.STREAM) {
                requests.forEach(receiver::permit);
            }
            requests.forEach(receiver::receive);
            receiver.endOfRequests();
        } catch (EtcdException refused) {
            receiver.fail(refused);
        }
    }

    // ---- Responses

    @Override
    public void respond(ByteString response) {
        if (response.size() < LONG_BYTES) {
            Refusals.json(exchange, 200, Json.write(response.toByteArray(), method.answer()));
            return;
        }
        // The conversion of a large response would hold up the other connections of this event loop.
        // This reservation takes over from that of the read, which was nearly as large.
        Reservation memory = exchange.account().empty(Resource.RESPONSE_BYTES);
        memory.resize((long) (CONVERSION_COPIES * response.size()));
        vertx.executeBlocking(() -> JsonWriter.parts(response.toByteArray(), Json.description(method.answer())), false)
                .onSuccess(parts -> {
                    hasBegun = true;
                    exchange.begin(
                            "application/json",
                            parts.stream().mapToLong(part -> part.length).sum());
                    parts.forEach(exchange::write);
                    exchange.end();
                })
                .onFailure(cause -> end(Optional.of(Refusals.exceptionOf(cause))))
                .onComplete(done -> memory.close());
    }

    @Override
    public void send(byte[] response) {
        line("result", Json.write(response, method.answer()));
    }

    /** One write for each part, since some clients take a chunk of HTTP/1.1 for a whole line. */
    @Override
    public void send(EventPart part) {
        String before = ",";
        if (part.isFirst()) {
            String head = Json.write(part.head().toByteArray(), method.answer());
            before = "{\"result\":" + head.substring(0, head.length() - 1) + ",\"events\":[";
        }
        byte[] first = before.getBytes(StandardCharsets.UTF_8);
        byte[] events = part.events().encoded(JsonCodec.class, () -> elements(part.events()));
        byte[] last = (part.isLast() ? "]}}\n" : "").getBytes(StandardCharsets.UTF_8);
        begin();
        isInLine = !part.isLast();
        exchange.write(ByteBuffer.allocate(first.length + events.length + last.length)
                .put(first)
                .put(events)
                .put(last)
                .array());
    }

    @Override
    public Future<Void> send(MessagePart part) {
        if (part.isFirst()) {
            begin();
            unfinished = JsonWriter.ofParts(Json.description(method.answer()));
        }
        JsonWriter writer = unfinished;
        Reservation memory = exchange.account().empty(Resource.RESPONSE_BYTES);
        memory.resize((long) (CONVERSION_COPIES * part.fields().size()));
        // Not onSuccess: a listener that is added after the worker has finished would overtake it.
        return vertx.executeBlocking(() -> writer.add(part.fields().toByteArray(), part.isLast()), false)
                .map(text -> {
                    text.forEach(exchange::write);
                    unfinished = part.isLast() ? null : writer;
                    return text;
                })
                .onComplete(_ -> memory.close())
                .mapEmpty();
    }

    /** The events as the elements of an array, without its brackets. */
    private byte[] elements(EventBatch events) {
        String response = Json.write(events.encoded(), method.answer());
        return response.substring(response.indexOf('[') + 1, response.lastIndexOf(']'))
                .getBytes(StandardCharsets.UTF_8);
    }

    private void begin() {
        if (!hasBegun) {
            hasBegun = true;
            exchange.begin("application/json");
        }
    }

    private void line(String name, String json) {
        begin();
        exchange.write(("{\"" + name + "\":" + json + "}\n").getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void end(Optional<EtcdException> error) {
        if (unfinished != null) {
            exchange.abort();
            return;
        }
        if (error.isPresent() && !hasBegun) {
            Refusals.send(exchange, error.get());
            return;
        }
        begin();
        if (isInLine) {
            exchange.write(new byte[] {'\n'});
        }
        error.ifPresent(problem -> line("error", Refusals.problem(problem)));
        exchange.end();
    }
}
