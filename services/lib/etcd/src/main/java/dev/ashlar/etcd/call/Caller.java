package dev.ashlar.etcd.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.vertx.core.Future;

/**
 * Who sends a request.
 *
 * @param token token that came with the request; empty when there was none
 * @param certified common name in the client's certificate; empty when it has shown none
 * @param address address of the client
 * @param url base URL that the client used, such as {@code http://store:2379}
 * @param sinceMs when the call began. A login that was valid then is for all of a stream
 * @param gone completes when the client does not wait for the answer any more
 * @param listener learns of each request that {@link Backend#ask} serves for this caller
 */
public record Caller(
        String token,
        String certified,
        String address,
        String url,
        long sinceMs,
        Future<Void> gone,
        Listener listener) {
    /** Receiver of a caller's requests for the leader. A lock or an election makes several in one call. */
    @FunctionalInterface
    public interface Listener {
        Listener NONE = (request, response) -> {};

        /** The response completes even if the client has gone. */
        void asked(Message request, Future<ByteString> response);
    }

    public Caller(String token, String certified, String address, String url, long sinceMs, Future<Void> gone) {
        this(token, certified, address, url, sinceMs, gone, Listener.NONE);
    }

    /** The same caller with another listener. */
    public Caller withListener(Listener other) {
        return other.equals(listener) ? this : new Caller(token, certified, address, url, sinceMs, gone, other);
    }

    /** Whether the caller shows neither a token nor a certificate. */
    public boolean isAnonymous() {
        return token.isEmpty() && certified.isEmpty();
    }

    /** The same caller with another token, and nothing else to show. */
    public Caller withToken(String other) {
        return new Caller(other, "", address, url, sinceMs, gone, listener);
    }
}
