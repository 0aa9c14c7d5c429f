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
    /** Further reads that must confirm that the set is gone, since an API server that starts may briefly say so. */
    private static final int CONFIRMATIONS = 5;

    private final Vertx vertx;
    private final ObjectMapper json;
    private final Map<String, String> environment;
    private final Path account;
    private final long confirmationPauseMs;
    private volatile boolean readBefore;
    private volatile Optional<RolloutTarget> rollout = Optional.empty();

    /**
     * Creates the client without sending a request.
     *
     * @param environment the environment variables of the process
     * @param account directory where the service account is mounted
     */
    public OwnStatefulSet(Vertx vertx, ObjectMapper json, Map<String, String> environment, Path account) {
        this(vertx, json, environment, account, 1_000);
    }

    OwnStatefulSet(
            Vertx vertx, ObjectMapper json, Map<String, String> environment, Path account, long confirmationPauseMs) {
        this.confirmationPauseMs = confirmationPauseMs;
        this.vertx = vertx;
        this.json = json;
        this.environment = environment;
        this.account = account;
    }

    /**
     * Returns the desired number of replicas of a StatefulSet; empty outside Kubernetes.
     *
     * <p>Returns 0 if the set or its namespace is being deleted, or if the set
     * {@linkplain #isReplaced was deleted and recreated}.
     *
     * <p>Kubernetes versions delete a namespace's objects in different orders. If RBAC Roles go first, this pod loses
     * the permission to read the set, so that loss counts as deletion. If pods go first, the set has no
     * {@code deletionTimestamp} yet, so that of the namespace is checked too.
     *
     * @param set the name of the StatefulSet
     * @throws IOException if the API server does not return the number; the message says why
     */
    public Optional<Integer> replicas(String set) throws IOException, InterruptedException {
        return replicas(set, true);
    }

    /** Like {@link #replicas(String)}, for a pod whose Role need not permit it to read its namespace. */
    public Optional<Integer> replicas(String set, boolean readsNamespace) throws IOException, InterruptedException {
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
        for (int i = 0; readBefore && i < CONFIRMATIONS && meansDeleted(response); i++) {
            Thread.sleep(confirmationPauseMs);
            response = api.get(path);
        }
        if (meansDeleted(response)) {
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

    private boolean meansDeleted(HttpAnswer response) {
        return response.status() == NOT_FOUND || (readBefore && NOT_ALLOWED.contains(response.status()));
    }

    /**
     * Whether this pod's StatefulSet was deleted and recreated under the same name, as by a forced Argo CD sync. False
     * outside Kubernetes, and when the set cannot be read.
     *
     * <p>A terminating pod normally protects the quorum by waiting for stopped peers to restart. A pod of a replaced
     * set must not wait, since it would block those restarts: the new set creates pods in order from pod 0, and fails
     * at the first name that an old pod still holds. Kubernetes doubles its retry delay after each failure, so waiting
     * would delay the new pods even after the old ones have exited.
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
     * Whether a StatefulSet's status reports zero pods. A set that owned the calling pod would count it, so zero means
     * that the pod is left over from a deleted set of the same name. The new set will not adopt the pod later, since
     * Kubernetes adopts pods before it writes the status.
     */
    public static boolean ownsNoPod(JsonNode set) {
        return set.at("/status/observedGeneration").asLong() > 0
                && set.at("/status/replicas").asInt() == 0;
    }

    private static String path(KubernetesApi api, String set) throws IOException {
        return "/apis/apps/v1/namespaces/" + api.namespace() + "/statefulsets/" + set;
    }

    /**
     * The target image tag and the progress of the StatefulSet's rolling update, which this store reports to the
     * coordinators. Read from Kubernetes every ten seconds, and again when this store is told to stop, so that the
     * report includes an update that has just caused the stop.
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
     * Polls this pod's StatefulSet for the progress of its rolling update ({@link #rollout}) until the process exits;
     * returns at once outside Kubernetes. Logs a warning if the first read fails, since the pod also reads the set to
     * learn why it is being stopped: on a scale-in it must move its shard replicas to other stores, and when all pods
     * stop it must skip its usual wait for stopped peers to restart.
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

    /**
     * Reads this pod's StatefulSet to refresh {@link #rollout}. Returns false outside Kubernetes, where there is no
     * point in calling again.
     */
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
