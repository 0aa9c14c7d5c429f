package dev.ashlar.etcd.server;

import java.nio.charset.StandardCharsets;

import io.vertx.core.json.JsonObject;

import dev.ashlar.etcd.call.Backend;
import dev.ashlar.etcd.http.Exchange;
import dev.ashlar.mvcc.EtcdError;

/**
 * The pages of etcd's port that are not calls: {@code /version} and the {@link Probes}.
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
            case "/health" -> new Probes(backend, request).health();
            case "/livez" -> new Probes(backend, request).live();
            case "/readyz" -> new Probes(backend, request).ready();
            case "/livez/serializable_read", "/readyz/serializable_read", "/readyz/linearizable_read" ->
                new Probes(backend, request).one();
            case "/v3/maintenance/transfer-leadership",
                    "/v3/maintenance/downgrade",
                    "/v3/cluster/member/add",
                    "/v3/cluster/member/remove",
                    "/v3/cluster/member/update",
                    "/v3/cluster/member/promote" -> Refusals.send(request, EtcdError.NOT_SERVED.exception());
            default -> {
                if (path.startsWith("/v3")) {
                    Refusals.json(request, 404, Refusals.problem(5, "Not Found"));
                } else {
                    text(request, 404, "404 page not found");
                }
            }
        }
    }

    static void text(Exchange request, int status, String line) {
        request.answer(status, "text/plain; charset=utf-8", (line + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
