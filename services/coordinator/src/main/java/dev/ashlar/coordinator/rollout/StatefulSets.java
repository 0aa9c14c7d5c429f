package dev.ashlar.coordinator.rollout;

import java.io.IOException;
import java.net.URLEncoder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vertx.core.http.HttpMethod;

import dev.ashlar.node.config.ReportedVersion;
import dev.ashlar.node.kubernetes.OwnStatefulSet;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The requests of a rollout to Kubernetes. A patch carries the {@code resourceVersion} that was read, and a deletion the
 * pod's UID, so neither can act on a newer object.
 */
final class StatefulSets {
    static final String FIGURES = RolloutStatus.PREFIX + "figures";

    /** The images whose rollout completed, the newest first. {@code make rollback} needs them: git has no verdicts. */
    static final String COMPLETED = RolloutStatus.PREFIX + "completed";

    private static final int COMPLETED_MAX = 10;

    /** An annotation that changes only to make the StatefulSet controller try again. */
    private static final String WOKEN = RolloutStatus.PREFIX + "woken";

    private static final long WAKE_EVERY_S = 10;

    /** Older refusals are not about the present attempt, since {@link #wake} causes one every few seconds. */
    private static final long REFUSAL_AGE_S_MAX = 60;

    private static final int REFUSAL_CHARS_MAX = 400;

    private final Resources resources;
    private final ObjectMapper json;

    StatefulSets(Resources resources) {
        this.resources = resources;
        this.json = resources.json();
    }

    /** The stores' StatefulSet, if it wants pods. */
    Optional<JsonNode> stores() throws IOException, InterruptedException {
        return resources
                .get(resources.setPath("store"))
                .filter(set -> set.at("/spec/replicas").asInt() > 0
                        && !set.path("metadata").has("deletionTimestamp"));
    }

    static boolean isAutomatic(JsonNode set) {
        return "automatic".equals(Resources.annotations(set).get(RolloutSettings.MODE));
    }

    /** Whether the revisions in the status are those of the spec. */
    static boolean isObserved(JsonNode set) {
        return set.at("/metadata/generation").equals(set.at("/status/observedGeneration"));
    }

    /** Whether the StatefulSet has replaced another, whose first pod still stops, and keeps it from creating any pod. */
    boolean awaitsPredecessor(JsonNode set, long nowS) throws IOException, InterruptedException {
        return OwnStatefulSet.ownsNoPod(set)
                && read(0, set, nowS)
                        .filter(pod -> pod.isInherited() && pod.isStopping())
                        .isPresent();
    }

    private Optional<Pod> read(int ordinal, JsonNode set, long nowS) throws IOException, InterruptedException {
        return resources
                .get(resources.corePath("pods/" + Pod.missing(ordinal).name()))
                .map(found -> new PodJson(found, "store", nowS).toPod(ordinal, set));
    }

    /** Reads the pods by name, since a Role cannot restrict a list to them. */
    List<Pod> pods(JsonNode set, long nowS) throws IOException, InterruptedException {
        List<Pod> pods = new ArrayList<>();
        for (int ordinal = 0; ordinal < set.at("/spec/replicas").asInt(); ordinal++) {
            pods.add(read(ordinal, set, nowS).orElse(Pod.missing(ordinal)));
        }
        return pods;
    }

    /** The pods of either StatefulSet that are down, as far as the Roles name them. */
    List<Faults.DownPod> downPods(JsonNode set, long nowS) throws IOException, InterruptedException {
        String service = set.at("/metadata/name").asText();
        int replicas = set.at("/spec/replicas").asInt();
        List<Faults.DownPod> down = new ArrayList<>();
        if (set.at("/status/readyReplicas").asInt() >= replicas) {
            return down;
        }
        try {
            for (int ordinal = 0; ordinal < replicas; ordinal++) {
                resources
                        .get(resources.corePath("pods/" + service + "-" + ordinal))
                        .flatMap(pod -> new PodJson(pod, service, nowS).ifDown())
                        .ifPresent(down::add);
            }
            return down;
        } catch (Resources.Forbidden unnamed) {
            return down;
        }
    }

    StoreSet withPods(JsonNode set, long nowS) throws IOException, InterruptedException {
        List<Pod> pods = pods(set, nowS);
        if (!pods.stream().allMatch(Pod::exists)) {
            List<String> refusals = refusals(set, nowS);
            pods.replaceAll(pod -> pod.exists() ? pod : Pod.missing(pod.ordinal(), refusalOf(pod, refusals)));
        }
        if (set.at("/status/replicas").asInt() > pods.size()) {
            return parse(set, pods, "the stores are being scaled in");
        }
        boolean settled = resources
                .get(resources.setPath("coordinator"))
                .filter(other -> isObserved(other)
                        && other.at("/status/currentRevision").equals(other.at("/status/updateRevision"))
                        && other.at("/status/updatedReplicas").equals(other.at("/spec/replicas")))
                .isPresent();
        return parse(set, pods, settled ? "" : "the coordinators are rolling");
    }

    /**
     * The controller's recent failures to create pods, the newest first. It reports them only in events.
     */
    private List<String> refusals(JsonNode set, long nowS) throws InterruptedException {
        String selector = "reason=FailedCreate,involvedObject.uid="
                + set.at("/metadata/uid").asText();
        // In UTC and whole seconds, so the texts sort as the times do.
        Function<JsonNode, String> time = event -> event.path("lastTimestamp").asText("");
        String oldest = Instant.ofEpochSecond(nowS - REFUSAL_AGE_S_MAX).toString();
        try {
            String path = resources.corePath("events?fieldSelector=" + URLEncoder.encode(selector, UTF_8));
            return resources.get(path).stream()
                    .flatMap(list -> list.path("items").valueStream())
                    .filter(event -> time.apply(event).compareTo(oldest) >= 0)
                    .sorted(Comparator.comparing(time).reversed())
                    .map(event -> event.path("message").asText())
                    .toList();
        } catch (IOException unreadable) {
            return List.of();
        }
    }

    /** An event reads "Create Pod store-2 in StatefulSet store failed error: ...", or "Create Claim ... for Pod store-2 in". */
    private static String refusalOf(Pod pod, List<String> refusals) {
        return refusals.stream()
                .filter(message -> message.contains("Pod " + pod.name() + " in "))
                .findFirst()
                .map(message -> Text.head(message.replaceFirst("^.*? failed error: ", ""), REFUSAL_CHARS_MAX))
                .orElse("");
    }

    /**
     * Makes the controller try again to create missing pods. Each failure doubles its delay, up to 1,000 s, and neither a
     * raised quota nor the end of a predecessor's pod shortens that. Any change of the StatefulSet does.
     */
    JsonNode wake(JsonNode set, StoreSet pods, long nowS) throws IOException, InterruptedException {
        return pods.pods().stream().allMatch(Pod::exists)
                ? set
                : annotate(set, Map.of(WOKEN, Long.toString(nowS - nowS % WAKE_EVERY_S)));
    }

    static StoreSet parse(JsonNode set, List<Pod> pods, String obstacle) {
        String update = set.at("/status/updateRevision").asText();
        String tag = ReportedVersion.tag(image(set));
        return new StoreSet(
                set.at("/status/currentRevision").asText(),
                update,
                tag.isEmpty() ? update : tag,
                set.at("/spec/updateStrategy/rollingUpdate/partition").asInt(),
                Resources.annotations(set),
                pods,
                obstacle);
    }

    private static String image(JsonNode set) {
        return Resources.entry(set.at("/spec/template/spec/containers"), "name", "store")
                .path("image")
                .asText();
    }

    private static String completedWithTemplate(JsonNode set) {
        String withoutPath = image(set).replaceFirst(".*/", "");
        String images = withoutPath + " " + Resources.annotations(set).getOrDefault(COMPLETED, "");
        return Stream.of(images.split(" ")).distinct().limit(COMPLETED_MAX).collect(Collectors.joining(" "));
    }

    /** Writes the status and the partition together, and returns the StatefulSet with them. */
    JsonNode write(JsonNode set, Plan plan, String figures) throws IOException, InterruptedException {
        ObjectNode patch = json.createObjectNode();
        ObjectNode annotations = patch.withObject("/metadata/annotations");
        plan.status().annotations().forEach(annotations::put);
        annotations.put(FIGURES, figures);
        if (plan.status().phase() == RolloutStatus.Phase.COMPLETE) {
            annotations.put(COMPLETED, completedWithTemplate(set));
        }
        patch.withObject("/spec/updateStrategy/rollingUpdate").put("partition", plan.partition());
        JsonNode written = patch(set, patch);
        try {
            return disown(written);
        } catch (Resources.Conflict statusHasChanged) {
            // The StatefulSet controller was faster. Each turn of the loop begins with another attempt.
            return written;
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
            if (!owner.path("manager").asText().equals(Resources.MANAGER)
                    || !owner.path("fieldsV1").has("f:spec")) {
                others.add(owner);
            }
        }
        return others.size() == set.at("/metadata/managedFields").size() ? set : patch(set, patch);
    }

    JsonNode annotate(JsonNode set, Map<String, String> wanted) throws IOException, InterruptedException {
        return resources.annotate(resources.setPath("store"), set, wanted);
    }

    private JsonNode patch(JsonNode set, ObjectNode patch) throws IOException, InterruptedException {
        return resources.patch(resources.setPath("store"), set, patch);
    }

    void delete(Pod pod) throws IOException, InterruptedException {
        ObjectNode options = json.createObjectNode();
        options.putObject("preconditions").put("uid", pod.uid());
        resources.send(HttpMethod.DELETE, resources.corePath("pods/" + pod.name()), options);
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
        event.putObject("source").put("component", Resources.MANAGER);
        event.putObject("involvedObject")
                .put("apiVersion", "apps/v1")
                .put("kind", "StatefulSet")
                .put("namespace", resources.api().namespace())
                .put("name", "store")
                .put("uid", set.at("/metadata/uid").asText());
        resources.send(HttpMethod.POST, resources.corePath("events"), event);
    }
}
