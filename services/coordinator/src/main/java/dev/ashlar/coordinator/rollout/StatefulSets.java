package dev.ashlar.coordinator.rollout;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vertx.core.http.HttpMethod;

import dev.ashlar.access.HttpAnswer;
import dev.ashlar.coordinator.rollout.verdict.PodSample;
import dev.ashlar.node.config.ReportedVersion;
import dev.ashlar.node.kubernetes.KubernetesApi;

/**
 * The requests of a rollout to Kubernetes. A patch carries the {@code resourceVersion} that was read, and a deletion the
 * pod's UID, so neither can act on a newer object.
 */
final class StatefulSets implements AutoCloseable {
    private static final String MANAGER = "ashlar-rollout";
    private static final String STOPPED_GATE = "ashlar.dev/stopped";

    /** The images whose rollout completed, the newest first. {@code make rollback} needs them: git has no verdicts. */
    private static final String COMPLETED = RolloutStatus.PREFIX + "completed";

    private static final int COMPLETED_MAX = 10;

    /** The object has changed since it was read. */
    static final class Conflict extends IOException {
        private static final long serialVersionUID = 1;
    }

    /** The Role lacks a permission. */
    static final class Forbidden extends IOException {
        private static final long serialVersionUID = 1;

        Forbidden(String message) {
            super(message);
        }
    }

    private final KubernetesApi api;
    private final ObjectMapper json;

    StatefulSets(KubernetesApi api, ObjectMapper json) {
        this.api = api;
        this.json = json;
    }

    /** The stores' StatefulSet, if it wants pods and an automatic rollout. */
    Optional<JsonNode> automaticSet() throws IOException, InterruptedException {
        return get(setPath("store"))
                .filter(set -> "automatic".equals(annotations(set).get(RolloutSettings.MODE))
                        && set.at("/spec/replicas").asInt() > 0
                        && !set.path("metadata").has("deletionTimestamp"));
    }

    /** Whether the revisions in the status are those of the spec. */
    static boolean isObserved(JsonNode set) {
        return set.at("/metadata/generation").equals(set.at("/status/observedGeneration"));
    }

    /** Reads the pods by name, since a Role cannot restrict a list to them. */
    StoreSet withPods(JsonNode set) throws IOException, InterruptedException {
        List<Pod> pods = new ArrayList<>();
        for (int ordinal = 0; ordinal < set.at("/spec/replicas").asInt(); ordinal++) {
            Pod missing = Pod.missing(ordinal);
            pods.add(get(corePath("pods/" + missing.name()))
                    .map(found -> pod(missing.ordinal(), found))
                    .orElse(missing));
        }
        if (set.at("/status/replicas").asInt() > pods.size()) {
            return parse(set, pods, "the stores are being scaled in");
        }
        boolean settled = get(setPath("coordinator"))
                .filter(other -> isObserved(other)
                        && other.at("/status/currentRevision").equals(other.at("/status/updateRevision"))
                        && other.at("/status/updatedReplicas").equals(other.at("/spec/replicas")))
                .isPresent();
        return parse(set, pods, settled ? "" : "the coordinators are rolling");
    }

    static StoreSet parse(JsonNode set, List<Pod> pods, String obstacle) {
        String update = set.at("/status/updateRevision").asText();
        String tag = ReportedVersion.tag(image(set));
        return new StoreSet(
                set.at("/status/currentRevision").asText(),
                update,
                tag.isEmpty() ? update : tag,
                set.at("/spec/updateStrategy/rollingUpdate/partition").asInt(),
                annotations(set),
                pods,
                obstacle);
    }

    private static String image(JsonNode set) {
        return entry(set.at("/spec/template/spec/containers"), "name", "store")
                .path("image")
                .asText();
    }

    private static String completedWithTemplate(JsonNode set) {
        String withoutPath = image(set).replaceFirst(".*/", "");
        String images = withoutPath + " " + annotations(set).getOrDefault(COMPLETED, "");
        return Stream.of(images.split(" ")).distinct().limit(COMPLETED_MAX).collect(Collectors.joining(" "));
    }

    private static Pod pod(int ordinal, JsonNode pod) {
        JsonNode ready = entry(pod.at("/status/conditions"), "type", "Ready");
        JsonNode container = entry(pod.at("/status/containerStatuses"), "name", "store");
        String waiting = container.at("/state/waiting/reason").asText();
        String state;
        if (pod.path("metadata").has("deletionTimestamp")) {
            state = "stopping";
        } else if (entry(pod.at("/spec/schedulingGates"), "name", STOPPED_GATE).isObject()) {
            state = Pod.STOPPED;
        } else if (PodSample.crash("", waiting, 0).isPresent()) {
            state = waiting;
        } else {
            state = ready.path("status").asText().equals("True") ? "ready" : "unready";
        }
        Map<String, Integer> ports = new HashMap<>();
        for (JsonNode port : entry(pod.at("/spec/containers"), "name", "store").path("ports")) {
            ports.put(port.path("name").asText(), port.path("containerPort").asInt());
        }
        return new Pod(
                ordinal,
                pod.at("/metadata/uid").asText(),
                pod.at("/metadata/labels/controller-revision-hash").asText(),
                state,
                container.path("restartCount").asInt(),
                ready.path("lastTransitionTime").asText(),
                pod.at("/status/podIP").asText(),
                ports);
    }

    /** Writes the status and the partition together. */
    void write(JsonNode set, Plan plan, String figures) throws IOException, InterruptedException {
        ObjectNode patch = json.createObjectNode();
        ObjectNode annotations = patch.withObject("/metadata/annotations");
        plan.status().annotations().forEach(annotations::put);
        annotations.put(RolloutStatus.PREFIX + "figures", figures);
        if (plan.status().phase() == RolloutStatus.Phase.COMPLETE) {
            annotations.put(COMPLETED, completedWithTemplate(set));
        }
        patch.withObject("/spec/updateStrategy/rollingUpdate").put("partition", plan.partition());
        JsonNode written = patch(set, patch);
        try {
            disown(written);
        } catch (Conflict statusHasChanged) {
            // The StatefulSet controller was faster. Each turn of the loop begins with another attempt.
        }
    }

    /**
     * Gives up the ownership of the partition, which Kubernetes assigns to whoever changes it. Otherwise a server-side
     * apply of another value fails with a conflict, such as Helm 4's switch to a rolling update.
     */
    JsonNode disown(JsonNode set) throws IOException, InterruptedException {
        ObjectNode patch = json.createObjectNode();
        ArrayNode others = patch.withArray("/metadata/managedFields");
        for (JsonNode owner : set.at("/metadata/managedFields")) {
            if (!owner.path("manager").asText().equals(MANAGER)
                    || !owner.path("fieldsV1").has("f:spec")) {
                others.add(owner);
            }
        }
        return others.size() == set.at("/metadata/managedFields").size() ? set : patch(set, patch);
    }

    private JsonNode patch(JsonNode set, ObjectNode patch) throws IOException, InterruptedException {
        patch.withObject("/metadata").set("resourceVersion", set.at("/metadata/resourceVersion"));
        return send(HttpMethod.PATCH, setPath("store") + "?fieldManager=" + MANAGER, patch);
    }

    void delete(Pod pod) throws IOException, InterruptedException {
        ObjectNode options = json.createObjectNode();
        options.putObject("preconditions").put("uid", pod.uid());
        send(HttpMethod.DELETE, corePath("pods/" + pod.name()), options);
    }

    /** Adds an event for {@code kubectl describe}. */
    void record(JsonNode set, boolean warning, String message) throws IOException, InterruptedException {
        String now = Instant.now().toString();
        ObjectNode event = json.createObjectNode()
                .put("type", warning ? "Warning" : "Normal")
                .put("reason", "Rollout")
                .put("message", message)
                .put("firstTimestamp", now)
                .put("lastTimestamp", now);
        event.putObject("metadata").put("generateName", "store-rollout-");
        event.putObject("source").put("component", MANAGER);
        event.putObject("involvedObject")
                .put("apiVersion", "apps/v1")
                .put("kind", "StatefulSet")
                .put("namespace", api.namespace())
                .put("name", "store")
                .put("uid", set.at("/metadata/uid").asText());
        send(HttpMethod.POST, corePath("events"), event);
    }

    private Optional<JsonNode> get(String path) throws IOException, InterruptedException {
        HttpAnswer response = api.get(path);
        return response.status() == 404 ? Optional.empty() : Optional.of(body(response, "GET " + path));
    }

    private JsonNode send(HttpMethod method, String path, JsonNode body) throws IOException, InterruptedException {
        return body(api.send(method, path, json.writeValueAsString(body)), method + " " + path);
    }

    private JsonNode body(HttpAnswer response, String request) throws IOException {
        return switch (response.status()) {
            case 200, 201, 202 -> json.readTree(response.body().getBytes());
            case 404, 409 -> throw new Conflict();
            case 403 -> throw new Forbidden("the API server forbids " + request + "; check the Role rollout");
            default -> throw new IOException("the API server responded with " + response.status() + " to " + request);
        };
    }

    private String setPath(String name) throws IOException {
        return "/apis/apps/v1/namespaces/" + api.namespace() + "/statefulsets/" + name;
    }

    private String corePath(String resource) throws IOException {
        return "/api/v1/namespaces/" + api.namespace() + "/" + resource;
    }

    private static Map<String, String> annotations(JsonNode object) {
        return object.at("/metadata/annotations").properties().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().asText()));
    }

    /** The element of a list with this value in a field, or a missing node. */
    private static JsonNode entry(JsonNode list, String field, String value) {
        return list.valueStream()
                .filter(entry -> entry.path(field).asText().equals(value))
                .findFirst()
                .orElse(list.path(-1));
    }

    @Override
    public void close() {
        api.close();
    }
}
