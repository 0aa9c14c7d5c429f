package dev.ashlar.acceptance.rollout;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.Settings;

import static org.assertj.core.api.Assertions.assertThat;

/** The automatic rollout through the life of one cluster: a real coordinator, real stores, and a fake API server. */
@Tag("faults")
class RolloutLoopTest {
    /** All processes share the machine, so latency says nothing. */
    private static final String ANNOTATIONS = """
            {"ashlar.dev/rollout": "automatic", "ashlar.dev/rollout-soak": "4s", "ashlar.dev/disk-size": "2Gi",
             "ashlar.dev/rollout-thresholds": "LATENCY_MARGIN=10"}""";

    private static final List<String> CLAIMS = IntStream.range(0, LocalStatefulSet.REPLICAS)
            .mapToObj(ordinal -> "persistentvolumeclaims/data-store-" + ordinal)
            .toList();

    private final FakeApiServer api;
    private final LocalStatefulSet set;
    private final CompletableFuture<LocalCluster> cluster = new CompletableFuture<>();
    private final CompletableFuture<Http> coordinator = new CompletableFuture<>();

    RolloutLoopTest(@TempDir Path account) throws IOException {
        api = new FakeApiServer(account);
        set = new LocalStatefulSet(api);
    }

    @AfterEach
    void close() {
        set.close();
        api.close();
        cluster.join().close();
    }

    @Test
    void oneInstallation() {
        newClusterWaitsForItsDisks();
        crashIsRejectedWithItsCause();
        versionThatRefusesEtcdClientsIsRejected();
        recreatedSetKeepsTheVerdict();
        goodVersionReachesAllStores();
    }

    private void newClusterWaitsForItsDisks() {
        CLAIMS.forEach(claim -> api.merge(claim, """
                {"spec": {"resources": {"requests": {"storage": "1Gi"}}},
                 "status": {"phase": "Bound", "capacity": {"storage": "1Gi"}}}"""));
        set.create("first", ANNOTATIONS);
        // The last store finds no node, so its claim can neither bind nor grow.
        scaleTo(LocalStatefulSet.REPLICAS + 1);
        api.merge("persistentvolumeclaims/data-store-3", """
                {"spec": {"resources": {"requests": {"storage": "1Gi"}}}, "status": {"phase": "Pending"}}""");

        var unused = cluster.completeAsync(
                () -> LocalCluster.start("rollout-loop", ClusterSize.ONE_COORDINATOR, this::configure),
                task -> Thread.ofPlatform().start(task));
        await(() -> status("disks").equals("growing"));
        await(() -> coordinator.join().get("/v1/cluster").path("stores").size() == LocalStatefulSet.REPLICAS);
        awaitTurns();

        assertThat(coordinator.join().get("/v1/cluster").path("shards")).isEmpty();
        for (String claim : CLAIMS) {
            api.merge(claim, "{\"status\": {\"capacity\": " + api.get(claim).at("/spec/resources/requests") + "}}");
        }
        await(() -> !coordinator.join().get("/v1/cluster").path("shards").isEmpty());
        scaleTo(LocalStatefulSet.REPLICAS);
        await(() -> status("disks").equals("ready") && status("ran").equals("first"));
        store().send("PUT", "/v1/kv/key", "value");
    }

    private void crashIsRejectedWithItsCause() {
        set.pruned = "first";

        set.push("crash", Map.of("ASHLAR_HEARTBEAT_MS", "fast"));
        await(() -> status("message").endsWith("Now store-2 is not ready: CreateContainerConfigError"));

        assertThat(status("message"))
                .contains("store-2 has crashed", "exit code")
                .containsIgnoringCase("heartbeat");
        assertThat(set.starts).containsExactly("store-2 crash", "store-2 first");
    }

    /** Its canary is the pod that is still down. */
    private void versionThatRefusesEtcdClientsIsRejected() {
        set.push("bad", Map.of("ASHLAR_ETCD_REQUIRE_KEYSPACE", "true"));
        await(() -> !set.starts.isEmpty());
        set.pruned = "";
        awaitEnd();

        assertThat(status("message")).contains("store-2 has failed the probe");
        assertThat(set.starts).containsExactly("store-2 bad", "store-2 first");
    }

    private void recreatedSetKeepsTheVerdict() {
        set.create("bad", ANNOTATIONS);
        await(() -> status("step").equals("the StatefulSet was recreated"));

        assertThat(status("phase")).isEqualTo("rejected");
        assertThat(status("completed")).isEqualTo("store:first");
        release("first");
        assertThat(set.starts).isEmpty();
    }

    private void goodVersionReachesAllStores() {
        release("good");

        assertThat(set.starts).as("%s", api.events()).containsExactly("store-2 good", "store-1 good", "store-0 good");
        assertThat(api.events())
                .anyMatch(event -> event.contains("good is progressing, judging 1 of 3 stores as leader"))
                .as("the probes are no clients")
                .anyMatch(event -> event.matches(".*good.*stopping.*updated: 0 requests.*old: 0 requests.*"));
        assertThat(status("completed")).isEqualTo("store:good store:first");
        assertThat(store().send("GET", "/v1/kv/key", "").body()).isEqualTo("value");
        await(() -> !store().get("/v1/keyspaces").toString().contains("rollout-probe"));
    }

    private void configure(String name, Map<String, String> environment) {
        Settings.ETCD.apply(name, environment);
        if (name.startsWith("coordinator")) {
            environment.putAll(api.environment());
            environment.put("ASHLAR_AUTOMATIC_ROLLOUT", "true");
            coordinator.complete(new Http("http://127.0.0.1:" + environment.get("QUARKUS_HTTP_PORT"), ""));
        }
    }

    private void scaleTo(int replicas) {
        api.merge(LocalStatefulSet.SET, "{\"spec\": {\"replicas\": " + replicas + "}}");
    }

    private void release(String revision) {
        set.push(revision, Map.of());
        await(() -> status("revision").equals(revision));
        awaitEnd();
    }

    /** Each step has the usual time limit. */
    private void awaitEnd() {
        for (String step = status("step");
                !List.of("taken back", "all stores are updated").contains(step);
                step = status("step")) {
            String before = step;
            await(() -> !status("step").equals(before));
        }
    }

    private void awaitTurns() {
        int before = api.reads(LocalStatefulSet.SET);
        await(() -> api.reads(LocalStatefulSet.SET) >= before + 2);
    }

    private void await(BooleanSupplier condition) {
        try {
            Awaitility.await().atMost(LocalCluster.WAIT_MAX).pollInSameThread().until(() -> {
                if (cluster.isDone()) {
                    set.reconcile(cluster.join());
                }
                return condition.getAsBoolean();
            });
        } catch (ConditionTimeoutException late) {
            throw new AssertionError(api.get(LocalStatefulSet.SET) + "\n" + String.join("\n", api.events()), late);
        }
    }

    private String status(String name) {
        return api.get(LocalStatefulSet.SET)
                .at("/metadata/annotations")
                .path("status.ashlar.dev/" + name)
                .asText();
    }

    private Http store() {
        return new Http(cluster.join().stores().getFirst().ports().url(), "");
    }
}
