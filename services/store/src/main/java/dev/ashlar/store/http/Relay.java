package dev.ashlar.store.http;

import java.util.List;

import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;

import dev.ashlar.store.api.Headers;
import dev.ashlar.store.forward.Forwarded;
import dev.ashlar.store.forward.Protocol;

/** Builds the request that forwards a read to another store, and copies that store's response to the client. */
final class Relay {
    private Relay() {}

    /**
     * Builds the request that forwards a client's read to another store.
     *
     * @param from name of this store
     */
    static Protocol.Message request(HttpServerRequest request, String from) {
        MultiMap headers = MultiMap.caseInsensitiveMultiMap();
        copy(request.headers(), headers, HttpHeaders.IF_MATCH);
        copy(request.headers(), headers, HttpHeaders.IF_NONE_MATCH);
        copy(request.headers(), headers, HttpHeaders.AUTHORIZATION);
        headers.set(Headers.FORWARDED, from);
        return new Protocol.Message(request.method(), request.uri(), headers, null);
    }

    static void respond(PendingRequest exchange, Forwarded.Answered response) {
        if (exchange.parks(response.status()) || !exchange.claim()) {
            return;
        }
        MultiMap to =
                exchange.request().response().setStatusCode(response.status()).headers();
        MultiMap from = response.headers();
        String type = from.get(HttpHeaders.CONTENT_TYPE);
        if (type != null) {
            Headers.valueType(to, type);
        }
        copy(from, to, HttpHeaders.ETAG);
        copy(from, to, HttpHeaders.RETRY_AFTER);
        copy(from, to, Headers.SHARD);
        copy(from, to, Headers.REVISION);
        copy(from, to, Headers.SERVED_BY);
        copy(from, to, Headers.CONSISTENCY);
        copy(from, to, Headers.EXPIRES_IN_MS);
        copy(from, to, Headers.LEASE);
        if (exchange.method().equals(HttpMethod.HEAD)) {
            copy(from, to, HttpHeaders.CONTENT_LENGTH);
            exchange.end();
        } else if (response.body().length() == 0) {
            exchange.end();
        } else {
            exchange.end(response.body().getBytes());
        }
    }

    private static void copy(MultiMap from, MultiMap to, CharSequence name) {
        List<String> values = from.getAll(name);
        if (!values.isEmpty()) {
            to.set(name, values.size() == 1 ? values.getFirst() : String.join(", ", values));
        }
    }
}
