package dev.ashlar.store.audit;

import java.util.List;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;

import dev.ashlar.etcd.call.Caller;

/** The sender of one request, as the change log knows it. Comes from {@link ChangeAudit} when the request arrives. */
public interface Author extends Caller.Listener {
    /** For a request whose changes are not logged. */
    Author NONE = new Author() {
        @Override
        public <R> void follow(Future<R> write, Function<AsyncResult<R>, List<Change>> changes) {}
    };

    /**
     * Logs the changes of a write when it ends.
     *
     * @param changes derives the changes from the write's result. If the store stops first, it gets a failure on another
     *     thread, and must return every change that the write could make
     */
    <R> void follow(Future<R> write, Function<AsyncResult<R>, List<Change>> changes);

    default boolean isLogged() {
        return this != NONE;
    }

    @Override
    default void asked(Message request, Future<ByteString> response) {
        if (isLogged() && EtcdChanges.isWrite(request)) {
            follow(response, done -> EtcdChanges.of(request, done));
        }
    }
}
