package dev.ashlar.etcd.server;

import io.vertx.core.Future;

import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.http.Exchange;
import dev.ashlar.etcd.http.Origin;

/** The senders of requests, by gRPC and by JSON. */
final class Callers {
    private static final String BEARER = "Bearer ";

    private Callers() {}

    /** @param gone completes when the client does not wait for the response any more */
    static Caller of(Exchange request, Future<Void> gone) {
        Origin origin = request.origin();
        return new Caller(
                token(request),
                origin.certificateName().orElse(""),
                origin.address(),
                origin.url(),
                System.currentTimeMillis(),
                gone);
    }

    private static String token(Exchange request) {
        if (GrpcCodec.isFor(request)) {
            return request.header("token");
        }
        String header = request.header("authorization");
        return header.startsWith(BEARER) ? header.substring(BEARER.length()) : header;
    }
}
