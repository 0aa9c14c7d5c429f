package dev.ashlar.etcd.server;

import java.nio.charset.StandardCharsets;

import io.vertx.core.json.JsonObject;

import dev.ashlar.etcd.http.Exchange;
import dev.ashlar.etcd.http.Http2Stream;
import dev.ashlar.etcd.state.EtcdError;
import dev.ashlar.etcd.state.EtcdException;

/** Answers to requests that cannot be served, in gRPC and JSON. */
final class Refusals {
    private Refusals() {}

    static boolean isGrpc(Exchange request) {
        return request instanceof Http2Stream && request.header("content-type").startsWith(GrpcCalls.TYPE);
    }

    static EtcdError errorOf(Throwable cause) {
        return cause instanceof EtcdException refused ? refused.error() : EtcdError.UNREADABLE;
    }

    /** Refuses a request whose answer has not begun. */
    static void send(Exchange request, EtcdError error) {
        if (isGrpc(request)) {
            GrpcCalls.refuse((Http2Stream) request, error);
        } else {
            json(request, error.code().httpStatus(), problem(error));
        }
    }

    static void json(Exchange request, int status, String body) {
        request.answer(status, "application/json", body.getBytes(StandardCharsets.UTF_8));
    }

    static String problem(EtcdError error) {
        return problem(error.code().number(), error.text());
    }

    static String problem(int code, String message) {
        return new JsonObject().put("code", code).put("message", message).encode();
    }
}
