package dev.ashlar.etcd.server;

import java.util.Optional;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.Future;

import dev.ashlar.etcd.call.Method;
import dev.ashlar.etcd.watch.EventPart;
import dev.ashlar.mvcc.EtcdException;

/** The protocol of one {@link Call}: gRPC or JSON. It translates, and has no rules of its own. Belongs to one event loop. */
interface Codec {
    /** Consumer of the decoded requests. Each method may throw an {@link EtcdException}, which goes to {@link #fail}. */
    interface Receiver {
        /** Checks a request of a stream before the response begins, for a protocol that cannot report a status later. */
        void permit(Message request);

        /** Whether another request of a stream is welcome. After a no, {@link Codec#read} is called again. */
        boolean isReady();

        void receive(Message request);

        /** No more requests come. */
        void endOfRequests();

        void fail(Throwable cause);
    }

    /** The method that the request names. Throws an {@link EtcdException} when its head is not valid. */
    Method method();

    /** The value of gRPC metadata; empty when there is none. */
    String metadata(String name);

    /** Reads the requests. The only request of a call is delivered after the whole body has proved valid. */
    void read(Receiver receiver);

    /** Sends the response of a unary call, and ends the call. */
    void respond(ByteString response);

    /** Sends one response of a stream. */
    void send(byte[] response);

    /** Sends events of a watch. */
    void send(EventPart part);

    /** As {@link MessageStream#send(MessagePart)}. */
    Future<Void> send(MessagePart part);

    /** Ends the call; with an error if there is one. */
    void end(Optional<EtcdException> error);
}
