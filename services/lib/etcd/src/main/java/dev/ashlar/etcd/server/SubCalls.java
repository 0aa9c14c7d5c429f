package dev.ashlar.etcd.server;

import java.util.function.Predicate;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;

import dev.ashlar.etcd.call.Answers;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.call.Checks;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.proto.Event;
import dev.ashlar.etcd.proto.WatchCreateRequest;
import dev.ashlar.etcd.proto.WatchRequest;
import dev.ashlar.etcd.proto.WatchResponse;
import dev.ashlar.etcd.watch.EventPart;
import dev.ashlar.etcd.watch.WatchStream;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;

/** Requests and watches of which one call of a client consists. Belongs to one event loop. */
final class SubCalls {
    /** How often a watch looks whether the client may still make its call. */
    private static final long CHECK_MS = 1_000;

    private final Vertx vertx;
    private final Backend backend;
    private final Caller caller;
    private final Message call;
    /** End of the last watch. */
    private Promise<Void> watched = Promise.promise();

    /** @param call the client's request */
    SubCalls(Vertx vertx, Backend backend, Caller caller, Message call) {
        this.call = call;
        this.vertx = vertx;
        this.backend = backend;
        this.caller = caller;
        caller.gone().onComplete(left -> watched.tryFail(EtcdError.TIMEOUT.exception()));
    }

    /** Throws if the client may not make its call any more, as when its token was removed. */
    private void permit() {
        backend.permit(caller, call);
    }

    /** Whether the client may still make its call. */
    boolean isPermitted() {
        try {
            permit();
            return true;
        } catch (EtcdException refused) {
            return false;
        }
    }

    /** The answer to a request for the leader. */
    Future<Message> ask(Method method, Message request) {
        Checks.check(request);
        return backend.ask(method, request, caller).map(bytes -> parse(method, bytes));
    }

    static Message parse(Method method, ByteString response) {
        try {
            return method.answer().getParserForType().parseFrom(response);
        } catch (InvalidProtocolBufferException broken) {
            throw EtcdError.UNREADABLE.exception();
        }
    }

    /** The encoded answer to the whole call, with the newest revision in its header. */
    Future<ByteString> answered(Message answer) {
        return backend.current().map(revision -> Answers.encode(backend.header(revision), answer));
    }

    /**
     * Watches until an event was the last that the call needs, or until the history before it was compacted. Fails when the
     * client has gone. One watch at a time.
     */
    Future<Void> watch(WatchCreateRequest.Builder keys, Predicate<Event> isLast) {
        return watch(keys, isLast, MessageStream.NONE);
    }

    /** The same for a call that sends answers to its client meanwhile: a client that does not read them holds it up. */
    Future<Void> watch(WatchCreateRequest.Builder keys, Predicate<Event> isLast, MessageStream answers) {
        Promise<Void> ended = Promise.promise();
        watched = ended;
        if (caller.gone().isComplete()) {
            return Future.failedFuture(EtcdError.TIMEOUT.exception());
        }
        WatchStream watch = new WatchStream(backend, backend.load(), vertx.getOrCreateContext(), new WatchStream.Out() {
            @Override
            public void send(WatchResponse answer) {
                if (answer.getCanceled() && !isPermitted()) {
                    ended.tryFail(EtcdError.PERMISSION_DENIED.exception());
                } else if (answer.getCreated() && answer.getCanceled()) {
                    ended.tryFail(EtcdError.TOO_MANY_REQUESTS.exception());
                } else if (answer.getCanceled()) {
                    ended.tryComplete();
                }
            }

            @Override
            public void send(EventPart part) {
                if (part.events().events().stream().anyMatch(isLast)) {
                    ended.tryComplete();
                }
            }

            @Override
            public boolean isFull() {
                return answers.isFull();
            }

            @Override
            public void fail(EtcdError error) {
                ended.tryFail(error.exception());
            }

            @Override
            public void permit(WatchRequest request) {
                SubCalls.this.permit();
            }
        });
        answers.whenRead(watch::proceed);
        long timer = vertx.setPeriodic(CHECK_MS, now -> watch.check());
        watch.receive(WatchRequest.newBuilder().setCreateRequest(keys).build());
        return ended.future().onComplete(end -> {
            vertx.cancelTimer(timer);
            watch.close();
        });
    }
}
