package dev.ashlar.acceptance.etcd;

import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import com.fasterxml.jackson.databind.JsonNode;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.Settings;

import static org.assertj.core.api.Assertions.assertThat;

/** An application that starts together with its cluster. */
@Tag("faults")
class NewClusterTest {
    private static final int DEV_PORT_OFFSET = 5_300;
    private static final int GRPC_NOT_FOUND = 5;
    private static final int GRPC_UNAVAILABLE = 14;

    private record Seen(boolean wasReady, int status) {}

    /** Regression: the store told clients to finalize the cluster, and was then ready without its keyspaces. */
    @Test
    void aDeclaredKeyspaceIsUnavailableOnlyUntilTheStoreIsReady(@TempDir Path declared) throws Exception {
        Files.writeString(declared.resolve("app"), "64MiB");
        Files.writeString(declared.resolve("invalid"), "much");
        CompletableFuture<Set<Seen>> seen = new CompletableFuture<>();
        CompletableFuture<Set<String>> refusalsOfEtcd = new CompletableFuture<>();
        Settings settings = (name, environment) -> {
            Settings.ETCD.apply(name, environment);
            if (name.equals("store-0")) {
                environment.put("ASHLAR_KEYSPACES_DIR", declared.toString());
                Http health = new Http("http://127.0.0.1:" + environment.get("QUARKUS_MANAGEMENT_PORT"), "");
                Http api = new Http("http://127.0.0.1:" + environment.get("QUARKUS_HTTP_PORT"), "");
                var unused = seen.completeAsync(() -> readUntilReady(health, api), Thread::startVirtualThread);
                int etcdPort = Integer.parseInt(environment.get("ASHLAR_ETCD_PORT"));
                var unusedToo = refusalsOfEtcd.completeAsync(() -> finalRefusals(etcdPort), Thread::startVirtualThread);
            }
        };

        try (LocalCluster cluster = LocalCluster.start("new-cluster", new ClusterSize(1, 1, 1), settings)) {
            assertThat(seen.get())
                    .contains(new Seen(true, 404))
                    .isSubsetOf(new Seen(false, 503), new Seen(false, 404), new Seen(true, 404));
            assertThat(refusalsOfEtcd.get()).isEmpty();
            assertThat(cluster.stores().getFirst().logContains("not all declared keyspaces"))
                    .isFalse();
            new Http(cluster.stores().getFirst().ports().url(), "")
                    .send("GET", "/v1/keyspaces/invalid/kv/a", "")
                    .is(409);
            assertThat(range(cluster.stores().getFirst().etcdPort(), "invalid")
                            .path("code")
                            .asInt())
                    .isEqualTo(GRPC_NOT_FOUND);
        }
    }

    @Test
    void devIsReadyWhenItsKeyspacesAre(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");

        Process dev = AshlarCli.start(output, dev(directory, "--keyspace", "shop", "-k", "jobs"));
        try {
            Awaitility.await()
                    .atMost(LocalCluster.WAIT_MAX)
                    .until(() -> !dev.isAlive() || Files.readString(output).contains("Ready after"));
            assertThat(dev.isAlive()).as(Files.readString(output)).isTrue();
            assertThat(new Http("http://127.0.0.1:" + (8080 + DEV_PORT_OFFSET), "")
                            .get("/v1/keyspaces")
                            .findValuesAsText("name"))
                    .contains("shop", "jobs");
        } finally {
            dev.destroy();
            if (!dev.waitFor(LocalCluster.WAIT_MAX)) {
                dev.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void devFailsWhenItsServersCannotStart(@TempDir Path directory) throws Exception {
        Path output = directory.resolve("output");
        Map<String, String> noCertificates = Map.of("ASHLAR_TLS_DIR", directory.toString());

        Process dev = AshlarCli.start(noCertificates, output, dev(directory));
        try {
            assertThat(dev.waitFor(LocalCluster.WAIT_MAX)).isTrue();
            assertThat(output).content().contains("died 3 times in a row");
            assertThat(dev.exitValue()).isEqualTo(3);
        } finally {
            dev.destroy();
        }
    }

    private static Object[] dev(Path directory, String... options) {
        List<Object> command =
                new ArrayList<>(List.of("dev", "--stores", 1, "--coordinators", 1, "--port-offset", DEV_PORT_OFFSET));
        command.addAll(List.of("--data", directory.resolve("data")));
        command.addAll(List.of(options));
        if (Boolean.getBoolean("ashlar.acceptance.native")) {
            command.add("--native");
        }
        return command.toArray();
    }

    /** Reads through etcd's port until it serves, and returns the errors that etcd's clients do not retry. */
    private static Set<String> finalRefusals(int port) {
        Set<String> refusals = new LinkedHashSet<>();
        Awaitility.await("etcd's port to serve the keyspace")
                .atMost(LocalCluster.WAIT_MAX)
                .pollInterval(Duration.ofMillis(20))
                .ignoreException(UncheckedIOException.class)
                .until(() -> {
                    JsonNode response = range(port, "app");
                    if (response.has("code") && response.path("code").asInt() != GRPC_UNAVAILABLE) {
                        refusals.add(response.toString());
                    }
                    return response.has("header");
                });
        return refusals;
    }

    private static JsonNode range(int port, String keyspace) {
        return new HostClient(keyspace + ".ashlar").call(port, "kv/range", "{\"key\":\"YQ==\"}");
    }

    private static Set<Seen> readUntilReady(Http health, Http api) {
        Set<Seen> seen = new LinkedHashSet<>();
        Awaitility.await("the store to be ready")
                .atMost(LocalCluster.WAIT_MAX)
                .pollInterval(Duration.ofMillis(20))
                .ignoreException(UncheckedIOException.class)
                .until(() -> {
                    boolean isReady = health.send("GET", "/q/health/ready", "").status() == 200;
                    Http.Response read = api.send("GET", "/v1/keyspaces/app/kv/a", "");
                    // On a busy machine, a ready store may lose its leader for a moment.
                    boolean isPassing = read.status() == 503 && !read.body().contains("still starting");
                    if (!isPassing) {
                        seen.add(new Seen(isReady, read.status()));
                    }
                    return isReady && !isPassing;
                });
        return seen;
    }
}
