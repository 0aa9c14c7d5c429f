package dev.ashlar.coordinator.rollout;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vertx.core.http.HttpMethod;

import dev.ashlar.access.HttpAnswer;
import dev.ashlar.node.kubernetes.KubernetesApi;

/**
 * The Kubernetes objects of this namespace as JSON, with the API server's refusals as exceptions.
 *
 * @param role the Role that should permit the requests
 */
record Resources(KubernetesApi api, ObjectMapper json, String role) {
    static final String MANAGER = "ashlar-rollout";

    private static final int MESSAGE_CHARS_MAX = 300;

    /** The object has changed since it was read. */
    static final class Conflict extends IOException {
        private static final long serialVersionUID = 1;

        Conflict(String request) {
            super("the object has changed before " + request);
        }
    }

    /** The API server does not accept the request. Admission webhooks and policies refuse with 400 and 422 by default. */
    static class Refused extends IOException {
        private static final long serialVersionUID = 1;

        private final String reason;

        Refused(String message, String reason) {
            super(message);
            this.reason = reason;
        }

        /** The API server's own words. */
        String reason() {
            return reason;
        }
    }

    /** The Role lacks a permission, or a quota or a StorageClass does not permit the change. */
    static final class Forbidden extends Refused {
        private static final long serialVersionUID = 1;

        Forbidden(String request, String role, String reason) {
            super("the API server forbids " + request + "; check the Role " + role, reason);
        }
    }

    Optional<JsonNode> get(String path) throws IOException, InterruptedException {
        HttpAnswer response = api.get(path);
        return response.status() == 404 ? Optional.empty() : Optional.of(body(response, "GET " + path));
    }

    JsonNode send(HttpMethod method, String path, JsonNode body) throws IOException, InterruptedException {
        return body(api.send(method, path, json.writeValueAsString(body)), method + " " + path);
    }

    /** Patches the object, unless it has changed since it was read. */
    JsonNode patch(String path, JsonNode read, ObjectNode patch) throws IOException, InterruptedException {
        patch.withObject("/metadata").set("resourceVersion", read.at("/metadata/resourceVersion"));
        return send(HttpMethod.PATCH, path + "?fieldManager=" + MANAGER, patch);
    }

    /** Sets annotations, and removes those with an empty value. Sends nothing if the object has them already. */
    JsonNode annotate(String path, JsonNode read, Map<String, String> wanted) throws IOException, InterruptedException {
        Map<String, String> present = annotations(read);
        ObjectNode patch = json.createObjectNode();
        wanted.forEach((name, value) -> {
            if (!value.equals(present.getOrDefault(name, ""))) {
                patch.withObject("/metadata/annotations").put(name, value.isEmpty() ? null : value);
            }
        });
        return patch.isEmpty() ? read : patch(path, read, patch);
    }

    void apply(String path, JsonNode object) throws IOException, InterruptedException {
        body(api.apply(path, MANAGER, json.writeValueAsString(object)), "PATCH " + path);
    }

    private JsonNode body(HttpAnswer response, String request) throws IOException {
        return switch (response.status()) {
            case 200, 201, 202 -> json.readTree(response.body().getBytes());
            case 404, 409 -> throw new Conflict(request);
            case 403 -> throw new Forbidden(request, role, message(response));
            case 400, 422 -> throw new Refused(describe(response, request), message(response));
            default -> throw new IOException(describe(response, request));
        };
    }

    private String describe(HttpAnswer response, String request) {
        return "the API server responded with " + response.status() + " to " + request + ": " + message(response);
    }

    private String message(HttpAnswer response) {
        String body = response.body().toString();
        try {
            return Text.head(json.readTree(body).path("message").asText(), MESSAGE_CHARS_MAX);
        } catch (IOException pageOfAProxy) {
            return Text.head(body, MESSAGE_CHARS_MAX);
        }
    }

    String setPath(String name) throws IOException {
        return "/apis/apps/v1/namespaces/" + api.namespace() + "/statefulsets/" + name;
    }

    String batchPath(String resource) throws IOException {
        return "/apis/batch/v1/namespaces/" + api.namespace() + "/" + resource;
    }

    String corePath(String resource) throws IOException {
        return "/api/v1/namespaces/" + api.namespace() + "/" + resource;
    }

    static Map<String, String> annotations(JsonNode object) {
        return strings(object.at("/metadata/annotations"));
    }

    static Map<String, String> strings(JsonNode fields) {
        return fields.properties().stream().collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue()
                .asText()));
    }

    /** The element of a list with this value in a field, or a missing node. */
    static JsonNode entry(JsonNode list, String field, String value) {
        return list.valueStream()
                .filter(entry -> entry.path(field).asText().equals(value))
                .findFirst()
                .orElse(list.path(-1));
    }
}
