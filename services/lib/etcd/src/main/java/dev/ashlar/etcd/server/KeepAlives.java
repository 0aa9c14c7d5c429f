package dev.ashlar.etcd.server;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.Semaphore;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.Future;
import io.vertx.core.Promise;

import dev.ashlar.common.admission.Load;
import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.proto.LeaseKeepAliveRequest;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;

/**
 * One client's stream of keep-alives. A client renews all its leases on one stream, so the requests go to the log without waiting
 * for each other, and a slow sync only makes their batch larger. Responses keep the order of the requests. On one event loop.
 */
final class KeepAlives implements StreamCalls.Requests {
    /** Requests that a stream may always have in flight. Further ones need a permit of {@link Load#extraKeepAlives}. */
    static final int OWN_IN_FLIGHT = 64;

    /** A request, and what ends its part of the load. */
    private record Waiting(Message request, Runnable end) {}

    private final Backend backend;
    private final Caller caller;
    private final MessageStream answers;
    private final Promise<Void> over = Promise.promise();
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private final Deque<Future<ByteString>> inFlight = new ArrayDeque<>();
    private final KeepAlivePacer.Pace pace;

    /** Whether the only request waits for the pacer. */
    private boolean isDelayed;

    private boolean hasAllRequests;
    private boolean isProceeding;

    /** Throws an {@link EtcdException} when there are too many streams. */
    KeepAlives(Backend backend, Caller caller, MessageStream answers, KeepAlivePacer pacer) {
        this.pace = pacer.new Pace();
        this.backend = backend;
        this.caller = caller;
        this.answers = answers;
        Runnable end = backend.load(caller).keepAliveStream();
        over.future().onComplete(now -> {
            end.run();
            waiting.forEach(left -> left.end().run());
            waiting.clear();
        });
        caller.gone().onComplete(left -> {
            endDelay();
            over.tryComplete();
        });
        answers.whenRead(this::proceed);
    }

    @Override
    public void receive(Message request) {
        if (over.future().isComplete()) {
            return;
        }
        try {
            backend.permit(caller, request);
            waiting.add(new Waiting(request, backend.load().keepAlive()));
            isDelayed = waiting.size() == 1
                    && inFlight.isEmpty()
                    && pace.delays(((LeaseKeepAliveRequest) request).getID(), this::endDelay);
            proceed();
        } catch (EtcdException refused) {
            endDelay();
            end(Optional.of(refused.error()));
        }
    }

    @Override
    public void end() {
        hasAllRequests = true;
        isDelayed = false;
        proceed();
    }

    private void endDelay() {
        if (isDelayed) {
            isDelayed = false;
            proceed();
        }
    }

    /** Sends the answers that are due, and passes on requests while the client reads its answers. */
    private void proceed() {
        if (isProceeding) {
            return;
        }
        isProceeding = true;
        while (!over.future().isComplete() && (answerNext() || askNext())) {
            // Each step may make the other possible.
        }
        isProceeding = false;
        if (hasAllRequests && waiting.isEmpty() && inFlight.isEmpty()) {
            end(Optional.empty());
        }
    }

    private boolean answerNext() {
        if (inFlight.isEmpty() || !inFlight.element().isComplete()) {
            return false;
        }
        Future<ByteString> answer = inFlight.remove();
        if (answer.succeeded()) {
            pace.responded();
            answers.send(answer.result().toByteArray());
        } else {
            end(Optional.of(Refusals.errorOf(answer.cause())));
        }
        return true;
    }

    private boolean askNext() {
        if (waiting.isEmpty() || isDelayed || answers.isFull()) {
            return false;
        }
        Semaphore extra = backend.load().extraKeepAlives();
        boolean isExtra = inFlight.size() >= OWN_IN_FLIGHT;
        // Responses that wait for an earlier one hold no permit, so the size needs a limit too.
        if (isExtra && (inFlight.size() >= OWN_IN_FLIGHT + Load.EXTRA_KEEP_ALIVES || !extra.tryAcquire())) {
            return false;
        }
        Waiting next = waiting.remove();
        Future<ByteString> answer = backend.ask(Method.LEASE_KEEP_ALIVE, next.request(), caller);
        inFlight.add(answer);
        answer.onComplete(done -> {
            if (isExtra) {
                extra.release();
            }
            next.end().run();
            proceed();
        });
        return true;
    }

    private void end(Optional<EtcdError> error) {
        if (over.tryComplete()) {
            answers.end(error);
        }
    }
}
