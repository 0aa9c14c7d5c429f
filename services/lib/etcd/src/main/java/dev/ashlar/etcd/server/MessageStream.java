package dev.ashlar.etcd.server;

import java.util.Optional;

import io.vertx.core.Future;

import dev.ashlar.etcd.watch.EventPart;
import dev.ashlar.mvcc.EtcdError;

/**
 * Encoded answers that a client reads one after the other, by gRPC or as lines of JSON. Does nothing once the client has
 * gone. Belongs to one event loop.
 */
interface MessageStream {
    /** For a call that sends nothing before its end. */
    MessageStream NONE = new MessageStream() {
        @Override
        public void send(byte[] answer) {}

        @Override
        public void send(EventPart part) {}

        @Override
        public boolean isFull() {
            return false;
        }

        @Override
        public void whenRead(Runnable task) {}

        @Override
        public void end(Optional<EtcdError> error) {}
    };

    void send(byte[] answer);

    /** Sends events of a watch. */
    void send(EventPart part);

    /**
     * Sends a part of a unary call's response. The next part must wait for the result. A stream that ends before the last part
     * is aborted.
     */
    default Future<Void> send(MessagePart part) {
        return Future.failedFuture(EtcdError.NOT_SERVED.exception());
    }

    /** Whether {@link #send(EventPart)} copies even a large batch. */
    default boolean copiesEvents() {
        return true;
    }

    /** Whether the client has too much to read already. */
    boolean isFull();

    /** Has a task run each time the client has read what it had, in place of the task before. */
    void whenRead(Runnable task);

    /** Ends the stream; with an error if there is one. */
    void end(Optional<EtcdError> error);
}
