package dev.ashlar.store.membership;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Vertx;
import org.jboss.logging.Logger;

import dev.ashlar.access.HttpAnswer;
import dev.ashlar.common.cluster.RolloutTarget;
import dev.ashlar.node.config.ReportedVersion;
import dev.ashlar.node.kubernetes.KubernetesApi;

/**
 * Client that reads the StatefulSet of this pod from the API server of Kubernetes.
 *
 * <p>Blocks: never call it on an event loop.
 */
final class OwnStatefulSet {
    private static final Logger LOG = Logger.getLogger(OwnStatefulSet.class);
    private static final long POLL_MS = 10_000;
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final Set<Integer> NOT_ALLOWED = Set.of(401, 403);

    private final Vertx vertx;
    private final ObjectMapper json;
    private final Map<String, String> environment;
    private final Path account;
    private volatile boolean readBefore;
    private volatile Optional<RolloutTarget> rollout = Optional.empty();

    /**
     * Creates the client without sending a request.
     *
     * @param environment of the process
     * @param account directory where the service account is mounted
     */
    OwnStatefulSet(Vertx vertx, ObjectMapper json, Map<String, String> environment, Path account) {
        this.vertx = vertx;
        this.json = json;
        this.environment = environment;
        this.account = account;
    }

    /**
     * Returns how many replicas the set should have; empty outside Kubernetes. The number is 0 when the set or its
     * namespace is being deleted. Some versions of Kubernetes delete roles before pods then, so a permission that is
     * gone since the last request means the same. Others delete the pods first, and the set shows nothing.
     *
     * @param set the name of the StatefulSet
     * @throws IOException when the API server does not tell the number; the message says why
     */
    Optional<Integer> replicas(String set) throws IOException, InterruptedException {
        return replicas(set, true);
    }

    private Optional<Integer> replicas(String set, boolean readsNamespace) throws IOException, InterruptedException {
        if (!KubernetesApi.isAvailable(environment, account)) {
            return Optional.empty();
        }
        try (KubernetesApi api = new KubernetesApi(vertx, environment, account)) {
            return replicas(api, set, readsNamespace);
        }
    }

    private Optional<Integer> replicas(KubernetesApi api, String set, boolean readsNamespace)
            throws IOException, InterruptedException {
        String namespace = api.namespace();
        String path = "/apis/apps/v1/namespaces/" + namespace + "/statefulsets/" + set;
        HttpAnswer answer = api.get(path);
        if (answer.status() == NOT_FOUND || (readBefore && NOT_ALLOWED.contains(answer.status()))) {
            rollout = Optional.empty();
            return Optional.of(0);
        }
        if (answer.status() != OK) {
            throw new IOException("the API server responded with " + answer.status() + " to GET " + path);
        }
        readBefore = true;
        JsonNode body = json.readTree(answer.body().getBytes());
        rollout = Optional.of(rolloutOf(body));
        if (isBeingDeleted(body) || (readsNamespace && isNamespaceBeingDeleted(api, namespace))) {
            return Optional.of(0);
        }
        JsonNode replicas = body.path("spec").path("replicas");
        if (!replicas.isInt()) {
            throw new IOException("the API server returned no spec.replicas for " + path);
        }
        return Optional.of(replicas.intValue());
    }

    /** The rollout as of the last request. A store that is told to stop makes one at once, so a new step shows promptly. */
    Optional<RolloutTarget> rollout() {
        return rollout;
    }

    private static RolloutTarget rolloutOf(JsonNode set) {
        String version = "";
        for (JsonNode container : set.at("/spec/template/spec/containers")) {
            if (container.path("name").asText().equals("store")) {
                version = ReportedVersion.tag(container.path("image").asText());
            }
        }
        return new RolloutTarget(
                set.at("/metadata/resourceVersion").asLong(),
                version,
                set.at("/spec/replicas").asInt(),
                set.at("/spec/updateStrategy/rollingUpdate/partition").asInt(),
                set.at("/status/updatedReplicas").asInt(),
                !set.at("/status/currentRevision").equals(set.at("/status/updateRevision")));
    }

    /** Roles of earlier manifests do not permit the question: the answer is no then. */
    private boolean isNamespaceBeingDeleted(KubernetesApi api, String namespace)
            throws IOException, InterruptedException {
        HttpAnswer answer = api.get("/api/v1/namespaces/" + namespace);
        return answer.status() == OK
                && isBeingDeleted(json.readTree(answer.body().getBytes()));
    }

    private static boolean isBeingDeleted(JsonNode object) {
        return object.path("metadata").has("deletionTimestamp");
    }

    /**
     * Reads the set periodically until the process ends; returns at once outside Kubernetes. Logs a warning when the first
     * request fails, since a scale-in and a stop of the whole set depend on the permission.
     */
    void follow(String set) {
        try {
            for (boolean first = true; poll(set, first); first = false) {
                Thread.sleep(POLL_MS);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether this process runs in a pod. */
    private boolean poll(String set, boolean warns) throws InterruptedException {
        try {
            return replicas(set, false).isPresent();
        } catch (IOException | RuntimeException notTold) { // Vert.x throws the latter while the process ends.
            rollout = Optional.empty();
            LOG.logf(
                    warns ? Logger.Level.WARN : Logger.Level.DEBUG,
                    "this pod cannot read its StatefulSet: a scale-in will not move its replicas away, and a stop of all pods"
                            + " will take minutes. Allow its service account to get StatefulSets. %s",
                    notTold.getMessage());
            return true;
        }
    }
}
