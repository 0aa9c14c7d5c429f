package dev.ashlar.store.etcd.adapter;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.impl.ContextInternal;

/**
 * A request whose response the callers of an event loop share. The request is always sent after the call, so its response
 * covers every write that was acknowledged before. A caller that is alone does not wait; those that come while a request is
 * in flight share the next one. On event loops.
 */
final class SharedRequest<T> {
    /** The callers that wait for the next request. */
    private final class Next {
        /** Null without callers. */
        private Promise<T> response;

        private long timer;
    }

    private final Supplier<Future<T>> request;
    private final long waitMsMax;
    /** Has an entry for each event loop whose latest request is in flight. */
    private final Map<ContextInternal, Next> waiting = new ConcurrentHashMap<>();

    /** @param waitMsMax time after which the next request is sent, even if the one before is still in flight */
    SharedRequest(Supplier<Future<T>> request, long waitMsMax) {
        this.request = request;
        this.waitMsMax = waitMsMax;
    }

    Future<T> send() {
        ContextInternal loop = ContextInternal.current().unwrap();
        Next next = waiting.get(loop);
        if (next == null) {
            return sendNow(loop);
        }
        if (next.response == null) {
            next.response = loop.promise();
            next.timer = loop.setTimer(waitMsMax, late -> release(loop, next));
        }
        return next.response.future();
    }

    private Future<T> sendNow(ContextInternal loop) {
        Next next = new Next();
        waiting.put(loop, next);
        return Future.succeededFuture().compose(now -> request.get()).onComplete(done -> release(loop, next));
    }

    private void release(ContextInternal loop, Next next) {
        if (waiting.remove(loop, next) && next.response != null) {
            loop.owner().cancelTimer(next.timer);
            sendNow(loop).onComplete(next.response);
        }
    }
}
