package dev.ashlar.etcd.server;

import java.nio.charset.StandardCharsets;

import io.vertx.core.json.JsonObject;

import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.http.Exchange;

/**
 * The pages of etcd's port that are not calls: {@code /version}, {@code /health}, {@code /livez} and {@code /readyz}.
 * Belongs to one event loop.
 */
final class Pages {
    private final Backend backend;

    Pages(Backend backend) {
        this.backend = backend;
    }

    void handle(Exchange request) {
        String path = request.path();
        switch (path) {
            case "/version" ->
                Refusals.json(
                        request,
                        200,
                        new JsonObject()
                                .put("etcdserver", Backend.VERSION)
                                .put("etcdcluster", Backend.VERSION)
                                .encode());
            case "/health" ->
                backend.current()
                        .onComplete(current -> Refusals.json(
                                request,
                                current.succeeded() ? 200 : 503,
                                new JsonObject()
                                        .put("health", String.valueOf(current.succeeded()))
                                        .put(
                                                "reason",
                                                current.succeeded()
                                                        ? ""
                                                        : Refusals.errorOf(current.cause())
                                                                .text())
                                        .encode()));
            case "/livez" -> text(request, 200, "ok");
            case "/readyz" ->
                backend.current()
                        .onSuccess(current -> text(request, 200, "ok"))
                        .onFailure(unknown -> text(request, 503, "no leader"));
            default -> {
                if (path.startsWith("/v3")) {
                    Refusals.json(request, 404, Refusals.problem(5, "Not Found"));
                } else {
                    text(request, 404, "404 page not found");
                }
            }
        }
    }

    private static void text(Exchange request, int status, String line) {
        request.answer(status, "text/plain; charset=utf-8", (line + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
