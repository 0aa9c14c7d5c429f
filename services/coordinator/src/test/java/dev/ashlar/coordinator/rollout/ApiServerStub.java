package dev.ashlar.coordinator.rollout;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;

import dev.ashlar.node.kubernetes.KubernetesApi;

/** An API server on the loopback that records requests, and responds to all of them with one object. */
final class ApiServerStub implements AutoCloseable {
    final List<String> requests = new CopyOnWriteArrayList<>();
    final Resources resources;
    volatile String object = "{}";
    /** Objects by the last part of their path, in place of {@link #object}; empty for 404. */
    final Map<String, String> others = new ConcurrentHashMap<>();

    volatile int readStatus = 200;
    volatile int writeStatus = 200;

    private final Vertx vertx = Vertx.vertx();

    ApiServerStub(Path account, String host) throws Exception {
        Files.writeString(account.resolve("namespace"), "n");
        HttpServer server = vertx.createHttpServer()
                .requestHandler(request -> request.bodyHandler(body -> {
                    requests.add(request.method() + " " + request.path() + " " + body);
                    int status = request.method().equals(HttpMethod.GET) ? readStatus : writeStatus;
                    String other = others.get(request.path().replaceFirst(".*/", ""));
                    if (other != null) {
                        request.response()
                                .setStatusCode(other.isEmpty() ? 404 : 200)
                                .end(other);
                        return;
                    }
                    request.response()
                            .setStatusCode(request.authority() == null ? 400 : status)
                            .end(status == 200 ? object : "{\"message\": \"its reason\"}");
                }))
                .listen(0, host)
                .toCompletionStage()
                .toCompletableFuture()
                .get();
        Map<String, String> environment =
                Map.of("KUBERNETES_SERVICE_HOST", host, "KUBERNETES_SERVICE_PORT", "" + server.actualPort());
        resources = new Resources(new KubernetesApi(vertx, environment, account), new ObjectMapper(), "rollout");
    }

    @Override
    public void close() {
        var unused = vertx.close();
    }
}
