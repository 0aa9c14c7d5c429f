package dev.ashlar.etcd.server;

import java.nio.charset.StandardCharsets;

import io.vertx.core.json.JsonObject;

import dev.ashlar.etcd.http.Exchange;
import dev.ashlar.mvcc.EtcdError;
import dev.ashlar.mvcc.EtcdException;

/** Errors in the form of the JSON gateway. */
final class Refusals {
    private Refusals() {}

    static EtcdException exceptionOf(Throwable cause) {
        return cause instanceof EtcdException refused ? refused : EtcdError.UNREADABLE.exception();
    }

    static EtcdError errorOf(Throwable cause) {
        return exceptionOf(cause).error();
    }

    /** Refuses a request whose response has not begun. */
    static void send(Exchange request, EtcdException refused) {
        json(request, refused.error().code().httpStatus(), problem(refused));
    }

    static void json(Exchange request, int status, String body) {
        request.answer(status, "application/json", body.getBytes(StandardCharsets.UTF_8));
    }

    static String problem(EtcdException refused) {
        return problem(refused.error().code().number(), refused.getMessage());
    }

    static String problem(int code, String message) {
        return new JsonObject().put("code", code).put("message", message).encode();
    }
}
