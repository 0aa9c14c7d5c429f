package dev.ashlar.etcd.server;

import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;

import dev.ashlar.common.memory.Reservation;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.http.Exchange;
import dev.ashlar.etcd.proto.RangeRequest;
import dev.ashlar.etcd.watch.EventPart;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;

/**
 * One call of etcd's API, by gRPC or JSON, from its headers to its end. The rules for all calls are here:
 *
 * <ol>
 *   <li>A call ends when its {@code grpc-timeout} has passed. Its work stops by {@link Caller#gone()}.
 *   <li>A call with the metadata {@code hasleader: true} is refused while this store hears no leader, and such a stream ends.
 *   <li>No other call gets the text {@code etcdserver: no leader}: etcd's clients close a watch for good when they see it.
 *   <li>The {@link CallListener} learns of its end, once.
 * </ol>
 *
 * <p>Belongs to one event loop.
 */
public final class Call {
    private static final long NO_TIMER = -1;

    private final Vertx vertx;
    private final Exchange exchange;
    private final Codec codec;
    private final CallListener listener;
    private final long beganNanos = System.nanoTime();
    private final Promise<Void> gone = Promise.promise();
    private final boolean requiresLeader;
    private Caller caller;

    /** These five are null until the call has come that far. */
    private Method method;

    private Service service;
    private Message onlyRequest;
    private Reservation memory;
    private StreamCalls.Requests stream;

    private long deadline = NO_TIMER;
    private boolean isWorking;
    private Future<ByteString> result;
    /** How the call has ended for its client; null before. */
    private Optional<EtcdError> outcome;

    Call(Vertx vertx, Exchange exchange, Codec codec, CallListener listener) {
        this.vertx = vertx;
        this.exchange = exchange;
        this.codec = codec;
        this.listener = listener;
        this.caller = Callers.of(exchange, gone.future());
        this.requiresLeader = codec.metadata("hasleader").equals("true");
    }

    public Exchange exchange() {
        return exchange;
    }

    public boolean isGrpc() {
        return codec instanceof GrpcCodec;
    }

    public Caller caller() {
        return caller;
    }

    /** Empty when the request names no method that is served. */
    public Optional<Method> method() {
        return Optional.ofNullable(method);
    }

    /** Empty when the call was refused before its keyspace was found. */
    public Optional<Backend> keyspace() {
        return Optional.ofNullable(service).map(Service::backend);
    }

    /** The request of a unary call, once it is parsed. */
    public Optional<Message> request() {
        return Optional.ofNullable(onlyRequest);
    }

    /** What the work of a unary call came to, even if its client has given up before. Empty when no work has begun. */
    public Optional<Future<ByteString>> result() {
        return Optional.ofNullable(result);
    }

    /** Checks the head of the request, and starts the deadline. Returns false when that has ended the call. */
    boolean start() {
        try {
            method = codec.method();
            GrpcTimeout.millis(codec.metadata("grpc-timeout"))
                    .ifPresent(ms -> deadline = vertx.setTimer(ms, late -> fail(EtcdError.DEADLINE_EXCEEDED)));
            exchange.gone().onComplete(left -> ended(Optional.of(EtcdError.CANCELED)));
        } catch (EtcdException refused) {
            fail(refused);
        }
        return !isOver();
    }

    /** Reads the requests and serves them in a keyspace. */
    void serve(Service keyspace) {
        if (isOver()) {
            return;
        }
        service = keyspace;
        exchange.charge(
                keyspace.backend().load().account(),
                () -> fail(keyspace.backend().load().refuse()));
        listener.began(this);
        caller = caller.withListener(listener.requestListener(this));
        checkLeader();
        if (!isOver()) {
            codec.read(new Requests());
        }
    }

    /** Ends the call if it requires a leader and there is none. */
    void checkLeader() {
        if (requiresLeader && service.backend().problem().orElse(null) == EtcdError.NO_LEADER) {
            fail(EtcdError.NO_LEADER);
        }
    }

    /** Ends a stream whose token is no longer for its keyspace, so that an idle stream holds no share of the store. */
    void checkToken() {
        Backend backend = service.backend();
        if (backend.asksForTokens() && !backend.isGuest() && method != Method.HEALTH_WATCH) {
            try {
                var unused = backend.grants(caller);
            } catch (EtcdException revoked) {
                fail(revoked);
            }
        }
    }

    private boolean isOver() {
        return outcome != null;
    }

    void fail(EtcdError error) {
        fail(error.exception());
    }

    void fail(Throwable cause) {
        EtcdException error = Refusals.exceptionOf(cause);
        boolean wouldMislead = error.error() == EtcdError.NO_LEADER && !requiresLeader;
        end(Optional.of(wouldMislead ? EtcdError.LEADER_UNREACHABLE.exception() : error));
    }

    private void end(Optional<EtcdException> error) {
        end(error.map(EtcdException::error), () -> codec.end(error));
    }

    private void ended(Optional<EtcdError> error) {
        end(error, () -> {});
    }

    private void end(Optional<EtcdError> error, Runnable tellClient) {
        if (isOver()) {
            return;
        }
        outcome = error;
        if (deadline != NO_TIMER) {
            vertx.cancelTimer(deadline);
        }
        tellClient.run();
        if (!isWorking) {
            report(error);
        }
        gone.complete();
    }

    /** Runs once, when both the call and its work have ended. */
    private void report(Optional<EtcdError> error) {
        if (memory != null) {
            memory.close();
        }
        listener.ended(this, error, System.nanoTime() - beganNanos);
    }

    private void worked(AsyncResult<ByteString> response) {
        isWorking = false;
        if (isOver()) {
            report(response.succeeded() ? Optional.empty() : outcome);
        } else if (response.succeeded()) {
            end(Optional.empty(), () -> codec.respond(response.result()));
        } else if (onlyRequest instanceof RangeRequest range && LargeRange.serves(range, response.cause())) {
            respondInParts(range);
        } else {
            fail(response.cause());
        }
    }

    /** The call goes on as a stream, which may last as long as its client reads, and so is no request in flight. */
    private void respondInParts(RangeRequest range) {
        memory.close();
        service.openStream(this, method, new Responses()).receive(range);
    }

    /** The way of the requests from the codec to the service. */
    private final class Requests implements Codec.Receiver {
        @Override
        public void permit(Message request) {
            service.backend().permit(caller, request);
        }

        @Override
        public boolean isReady() {
            return !isOver() && (stream == null || stream.isReady());
        }

        @Override
        public void receive(Message request) {
            if (isOver()) {
                return;
            }
            if (method.by() == Method.By.STREAM) {
                stream().receive(request);
                return;
            }
            onlyRequest = request;
            memory = exchange.takeBodyMemory();
            Future<ByteString> response = service.answer(method, request, caller, memory);
            result = response;
            isWorking = true;
            response.onComplete(Call.this::worked);
        }

        @Override
        public void endOfRequests() {
            if (!isOver() && method.by() == Method.By.STREAM) {
                stream().end();
            }
        }

        @Override
        public void fail(Throwable cause) {
            Call.this.fail(cause);
        }

        private StreamCalls.Requests stream() {
            if (stream == null) {
                stream = service.openStream(Call.this, method, new Responses());
                stream.whenReady(() -> codec.read(this));
            }
            return stream;
        }
    }

    /** The way of a stream's responses to the codec. */
    private final class Responses implements MessageStream {
        @Override
        public void send(byte[] response) {
            codec.send(response);
        }

        @Override
        public void send(EventPart part) {
            codec.send(part);
        }

        @Override
        public Future<Void> send(MessagePart part) {
            return codec.send(part);
        }

        @Override
        public boolean copiesEvents() {
            return !isGrpc();
        }

        @Override
        public boolean isFull() {
            return exchange.isFull();
        }

        @Override
        public void whenRead(Runnable task) {
            exchange.whenRead(task);
        }

        @Override
        public void end(Optional<EtcdError> error) {
            error.ifPresentOrElse(Call.this::fail, () -> Call.this.end(Optional.empty()));
        }
    }
}
