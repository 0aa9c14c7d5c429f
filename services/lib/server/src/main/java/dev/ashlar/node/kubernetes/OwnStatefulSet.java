package dev.ashlar.node.kubernetes;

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

/**
 * Client that reads the StatefulSet of this pod from the API server of Kubernetes.
 *
 * <p>Blocks: never call it on an event loop.
 */
public final class OwnStatefulSet {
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
     * @param environment the environment variables of the process
     * @param account directory where the service account is mounted
     */
    public OwnStatefulSet(Vertx vertx, ObjectMapper json, Map<String, String> environment, Path account) {
        this.vertx = vertx;
        this.json = json;
        this.environment = environment;
        this.account = account;
    }

    /**
     * Returns the desired number of replicas of a StatefulSet; empty outside Kubernetes.
     *
     * <p>Returns 0 if the set or its namespace is being deleted, or if the set {@linkplain #isReplaced was replaced}.
     * While a namespace is deleted, some Kubernetes versions remove Roles before pods, so losing the permission to read
     * the set also counts as deletion. Other versions remove the pods first and leave the set unmarked, so the
     * namespace is checked too.
     *
     * @param set the name of the StatefulSet
     * @throws IOException if the API server does not return the number; the message says why
     */
    public Optional<Integer> replicas(String set) throws IOException, InterruptedException {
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
        String path = path(api, set);
        HttpAnswer response = api.get(path);
        if (response.status() == NOT_FOUND || (readBefore && NOT_ALLOWED.contains(response.status()))) {
            rollout = Optional.empty();
            return Optional.of(0);
        }
        if (response.status() != OK) {
            throw new IOException("the API server responded with " + response.status() + " to GET " + path);
        }
        readBefore = true;
        JsonNode body = json.readTree(response.body().getBytes());
        rollout = Optional.of(rolloutOf(body));
        if (isBeingDeleted(body) || ownsNoPod(body) || (readsNamespace && isNamespaceBeingDeleted(api))) {
            return Optional.of(0);
        }
        JsonNode replicas = body.path("spec").path("replicas");
        if (!replicas.isInt()) {
            throw new IOException("the API server returned no spec.replicas for " + path);
        }
        return Optional.of(replicas.intValue());
    }

    /**
     * Whether this pod's StatefulSet was deleted and recreated under the same name, as by a forced Argo CD sync. False
     * outside Kubernetes, and when the set cannot be read.
     *
     * <p>If so, this pod must shut down without waiting for stopped peers to restart, which could deadlock: the new set
     * creates no pod while the old pod with ordinal 0 exists, and does not notice when an old pod exits.
     */
    public boolean isReplaced(String set) throws InterruptedException {
        if (!KubernetesApi.isAvailable(environment, account)) {
            return false;
        }
        try (KubernetesApi api = new KubernetesApi(vertx, environment, account)) {
            HttpAnswer response = api.get(path(api, set));
            return response.status() == OK
                    && ownsNoPod(json.readTree(response.body().getBytes()));
        } catch (IOException unreadable) {
            LOG.debugf("cannot read the StatefulSet %s: %s", set, unreadable.getMessage());
            return false;
        }
    }

    /**
     * Whether a StatefulSet's status reports zero pods. A running pod that sees this belongs to a deleted set of the
     * same name. It will not be adopted later, since Kubernetes adopts orphaned pods before it writes the status.
     */
    public static boolean ownsNoPod(JsonNode set) {
        return set.at("/status/observedGeneration").asLong() > 0
                && set.at("/status/replicas").asInt() == 0;
    }

    private static String path(KubernetesApi api, String set) throws IOException {
        return "/apis/apps/v1/namespaces/" + api.namespace() + "/statefulsets/" + set;
    }

    /**
     * The target version and progress of the StatefulSet's rolling update, as last read from Kubernetes. The value is
     * refreshed every ten seconds, and also when this store is told to stop, since that may mean that the update has
     * reached its pod.
     */
    public Optional<RolloutTarget> rollout() {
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

    /**
     * Whether the pod's namespace is being deleted. False if the API server does not return the namespace, for example
     * because the RBAC Role of an older manifest does not allow reading it.
     */
    private boolean isNamespaceBeingDeleted(KubernetesApi api) throws IOException, InterruptedException {
        HttpAnswer response = api.get("/api/v1/namespaces/" + api.namespace());
        return response.status() == OK
                && isBeingDeleted(json.readTree(response.body().getBytes()));
    }

    private static boolean isBeingDeleted(JsonNode object) {
        return object.path("metadata").has("deletionTimestamp");
    }

    /**
     * Polls the StatefulSet until the process exits; returns at once outside Kubernetes. Logs a warning if the first
     * read fails, since a pod that cannot read its set cannot tell a restart from a scale-in or a shutdown of all pods.
     */
    public void follow(String set) {
        try {
            for (boolean first = true; poll(set, first); first = false) {
                Thread.sleep(POLL_MS);
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    /** Reads the StatefulSet once. Returns false outside Kubernetes, which ends the polling. */
    private boolean poll(String set, boolean warns) throws InterruptedException {
        try {
            return replicas(set, false).isPresent();
            // Catch RuntimeException too: Vert.x throws one if a request is made while the process shuts down.
        } catch (IOException | RuntimeException unreadable) {
            rollout = Optional.empty();
            LOG.logf(
                    warns ? Logger.Level.WARN : Logger.Level.DEBUG,
                    "this pod cannot read its StatefulSet: a scale-in will not move its replicas away, and a stop of all pods"
                            + " will take minutes. Allow its service account to get StatefulSets. %s",
                    unreadable.getMessage());
            return true;
        }
    }
}
