package dev.ashlar.acceptance.rollout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import dev.ashlar.acceptance.cluster.Http;

/**
 * An API server of Kubernetes on the loopback, with merge patches, resource versions and graceful deletion. Objects have
 * names such as {@code pods/store-0}. Thread-safe; a caller that holds the monitor makes several changes at once.
 */
final class FakeApiServer implements AutoCloseable {
    private final Map<String, ObjectNode> objects = new HashMap<>();
    private final Map<String, Integer> reads = new HashMap<>();
    private final List<String> events = new ArrayList<>();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Path account;
    private long version;
    private boolean isUnavailable;

    FakeApiServer(Path account) throws IOException {
        this.account = account;
        Files.writeString(account.resolve("namespace"), "ashlar");
        server.createContext("/", this::handle);
        server.start();
    }

    /** The variables by which a process finds this server. */
    Map<String, String> environment() {
        return Map.of(
                "KUBERNETES_SERVICE_HOST", "127.0.0.1",
                "KUBERNETES_SERVICE_PORT", Integer.toString(server.getAddress().getPort()),
                "KUBERNETES_SERVICE_ACCOUNT_DIR", account.toString());
    }

    synchronized JsonNode get(String name) {
        return objects.containsKey(name) ? objects.get(name).deepCopy() : MissingNode.getInstance();
    }

    /** Applies a merge patch, and creates the object if it is missing. */
    synchronized void merge(String name, String patch) {
        JsonNode before = get(name);
        ObjectNode object = objects.computeIfAbsent(name, missing -> Http.JSON.createObjectNode());
        merge(object, Http.parse(patch));
        if (!object.equals(before)) {
            object.withObject("/metadata").put("resourceVersion", Long.toString(++version));
        }
    }

    private static void merge(ObjectNode object, JsonNode patch) {
        patch.forEachEntry((field, value) -> {
            if (value.isNull()) {
                object.remove(field);
            } else if (value.isObject()) {
                merge(object.withObjectProperty(field), value);
            } else {
                object.set(field, value);
            }
        });
    }

    /** Sets whether every request gets 503. */
    synchronized void setUnavailable(boolean unavailable) {
        isUnavailable = unavailable;
    }

    synchronized void remove(String name) {
        objects.remove(name);
    }

    synchronized int reads(String name) {
        return reads.getOrDefault(name, 0);
    }

    synchronized List<String> events() {
        return List.copyOf(events);
    }

    private synchronized void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String name = exchange.getRequestURI().getPath().replaceFirst(".*/namespaces/ashlar/", "");
            boolean isApply = "application/apply-patch+yaml"
                    .equals(exchange.getRequestHeaders().getFirst("Content-Type"));
            int status = execute(
                    isApply ? "APPLY" : exchange.getRequestMethod(),
                    name,
                    Http.JSON.readTree(exchange.getRequestBody()));
            byte[] body = (objects.containsKey(name) ? get(name).toString() : "{}").getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private int execute(String verb, String name, JsonNode body) {
        if (isUnavailable) {
            return 503;
        }
        JsonNode metadata = get(name).path("metadata");
        switch (verb) {
            case "GET" -> reads.merge(name, 1, Integer::sum);
            case "APPLY" -> merge(name, body.toString());
            case "PATCH" -> {
                if (!body.at("/metadata/resourceVersion").equals(metadata.path("resourceVersion"))) {
                    return 409;
                }
                merge(name, body.toString());
            }
            case "DELETE" -> {
                if (!body.at("/preconditions/uid").equals(metadata.path("uid"))) {
                    return 409;
                }
                terminate(name);
            }
            case "POST" -> {
                events.add(body.path("message").asText());
                return 201;
            }
            default -> {
                return 405;
            }
        }
        return objects.containsKey(name) ? 200 : 404;
    }

    void terminate(String name) {
        merge(name, "{\"metadata\": {\"deletionTimestamp\": \"now\"}}");
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
