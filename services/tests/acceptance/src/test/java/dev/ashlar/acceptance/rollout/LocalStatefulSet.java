package dev.ashlar.acceptance.rollout;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

/** The StatefulSet controller and the kubelets for three local stores. A revision is a set of environment variables. */
final class LocalStatefulSet implements AutoCloseable {
    static final String SET = "statefulsets/store";
    static final int REPLICAS = 3;

    private static final int TERMINATION_MESSAGE_CHARS = 2_048;

    /** Each pod of a store after the first, such as {@code store-2 good}. */
    final List<String> starts = new ArrayList<>();

    /** A revision whose ConfigMap is gone, so that its new pods cannot start. */
    String pruned = "";

    private final FakeApiServer api;
    private final Map<String, Map<String, String>> revisions = new HashMap<>();
    private final Map<Integer, ServerProcess> processes = new HashMap<>();
    private final Set<ServerProcess> signalled = new HashSet<>();
    private final Set<ServerProcess> ready = new HashSet<>();
    private int created;

    LocalStatefulSet(FakeApiServer api) {
        this.api = api;
        api.merge("statefulsets/coordinator", """
                {"spec": {"replicas": 1}, "status": {"updatedReplicas": 1, "currentRevision": "a", "updateRevision": "a"}}""");
    }

    /** Creates the StatefulSet, in place of any earlier one, whose pods stay. */
    void create(String revision, String annotations) {
        synchronized (api) {
            api.remove(SET);
            api.merge(SET, """
                    {"metadata": {"creationTimestamp": "%s", "annotations": %s}, "spec": {"replicas": %d},
                     "status": {"currentRevision": "%s"}}""".formatted(Instant.ofEpochSecond(++created), annotations, REPLICAS, revision));
            push(revision, revisions.getOrDefault(revision, Map.of()));
        }
    }

    void push(String revision, Map<String, String> variables) {
        revisions.put(revision, variables);
        starts.clear();
        api.merge(SET, """
                {"spec": {"updateStrategy": {"rollingUpdate": {"partition": 1000000}},
                          "template": {"spec": {"containers": [{"name": "store", "image": "ashlar/store:%1$s"}]}}},
                 "status": {"updateRevision": "%1$s"}}""".formatted(revision));
    }

    /** One turn of the kubelets and of the controller. */
    void reconcile(LocalCluster cluster) {
        JsonNode set = api.get(SET);
        String update = set.at("/status/updateRevision").asText();
        int partition = set.at("/spec/updateStrategy/rollingUpdate/partition").asInt();
        String current = set.at("/status/currentRevision").asText();
        boolean higherAreUpdated = true;
        for (int ordinal = REPLICAS - 1; ordinal >= 0; ordinal--) {
            String name = "pods/store-" + ordinal;
            String next = ordinal >= partition ? update : current;
            if (api.get(name).isMissingNode()) {
                createPod(cluster, ordinal, next);
            }
            boolean isUpdated = revision(name).equals(update);
            if (higherAreUpdated && ordinal >= partition && !isUpdated) {
                api.terminate(name);
            }
            higherAreUpdated &= kubelet(cluster, name, processes.get(ordinal)) && isUpdated;
        }
        if (higherAreUpdated) {
            api.merge(SET, "{\"status\": {\"currentRevision\": \"" + update + "\"}}");
        }
    }

    private void createPod(LocalCluster cluster, int ordinal, String revision) {
        ServerProcess first = cluster.stores().get(ordinal);
        ServerProcess store = processes.getOrDefault(ordinal, first);
        if (processes.containsKey(ordinal)) {
            starts.add(store.name() + " " + revision);
        }
        if (!store.isAlive() && !revision.equals(pruned)) {
            store = first.with(revisions.get(revision));
            store.start();
        }
        processes.put(ordinal, store);
        api.merge("pods/" + store.name(), """
                {"metadata": {"uid": "%1$s", "creationTimestamp": "%1$s", "labels": {"controller-revision-hash": "%2$s"}},
                 "spec": {"containers": [{"name": "store", "ports": [
                   {"name": "management", "containerPort": %3$d}, {"name": "etcd", "containerPort": %4$d}]}]},
                 "status": {"podIP": "127.0.0.1"}}""".formatted(
                Instant.ofEpochSecond(++created), revision, store.ports().management(), store.etcdPort()));
    }

    /** Returns whether the pod is ready. It stays so while it runs, since a busy machine may delay a readiness check. */
    private boolean kubelet(LocalCluster cluster, String name, ServerProcess store) {
        if (isTerminating(name)) {
            if (!store.isAlive()) {
                api.remove(name);
            } else if (signalled.add(store)) {
                store.askToStop();
            }
            return false;
        }
        if (!store.isAlive() && revision(name).equals(pruned)) {
            api.merge(name, """
                    {"status": {"containerStatuses": [{"name": "store",
                      "state": {"waiting": {"reason": "CreateContainerConfigError"}}}]}}""");
            return false;
        }
        if (!store.isAlive()) {
            String log = store.logTail();
            TextNode message = new TextNode(log.substring(Math.max(0, log.length() - TERMINATION_MESSAGE_CHARS)));
            api.merge(name, """
                    {"status": {"conditions": [], "containerStatuses": [{"name": "store", "restartCount": 1,
                      "lastState": {"terminated": {"reason": "Error", "exitCode": %d, "message": %s}}}]}}""".formatted(store.exitValue().orElseThrow(), message));
            return false;
        }
        if (ready.contains(store) || cluster.isReady(store)) {
            ready.add(store);
            api.merge(name, "{\"status\": {\"conditions\": [{\"type\": \"Ready\", \"status\": \"True\"}]}}");
        }
        return ready.contains(store);
    }

    private boolean isTerminating(String pod) {
        return api.get(pod).path("metadata").has("deletionTimestamp");
    }

    private String revision(String pod) {
        return api.get(pod).at("/metadata/labels/controller-revision-hash").asText();
    }

    @Override
    public void close() {
        processes.values().forEach(ServerProcess::kill);
    }
}
