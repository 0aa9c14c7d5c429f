package dev.ashlar.acceptance.client;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.FreePorts;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.Entry;
import dev.ashlar.client.LockHolder;
import dev.ashlar.launch.LocalProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** Two pods of docs/examples/quarkus, which the suite {@code example} builds, while stores are killed and frozen. */
class QuarkusExampleTest {
    private static final Path EXAMPLE = LocalCluster.home().resolve("docs/examples/quarkus");
    private static final String KEYSPACE = "shop";

    private final Map<String, LocalProcess> pods = new HashMap<>();
    private LocalCluster cluster;
    private AshlarClient client;

    @AfterEach
    void stop() {
        pods.values().forEach(LocalProcess::kill);
        if (client != null) {
            client.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Tag("example")
    void theJobRunsOnOnePodWithTheCurrentConfiguration(@TempDir Path logs) {
        cluster = LocalCluster.start("quarkus-example", ClusterSize.ONE_COORDINATOR);
        String endpoints =
                cluster.stores().stream().map(store -> store.ports().url()).collect(Collectors.joining(","));
        client = AshlarClient.builder().endpoints(endpoints).keyspace(KEYSPACE).build();
        List.of("a", "b").forEach(name -> startPod(name, endpoints, logs));
        awaitReadiness("DOWN");
        cluster.await("the keyspace", () -> status(cluster.stores().getFirst(), "PUT", "") == 200);
        cluster.stores().forEach(store -> cluster.await("the keyspace", () -> status(store, "GET", "/kv") == 200));
        awaitReadiness("UP");
        awaitReport("hello from ");

        ServerProcess killed = cluster.stores().getFirst();
        killed.kill();
        changeGreeting("after a kill");
        killed.start();
        cluster.awaitReady(killed);

        ServerProcess frozen = cluster.leaderOf("any");
        frozen.freeze();
        changeGreeting("during a freeze");
        frozen.thaw();

        String leader = report().replaceFirst(".* from ", "");
        assertThat(pods.remove(leader).stop(60)).isNotEqualTo(LocalProcess.KILLED);
        assertThat(client.lockHolder("{report}leader").map(LockHolder::owner).orElse(""))
                .as("the holder after a clean shutdown")
                .doesNotStartWith(leader + "/");
        awaitReport("during a freeze from " + pods.keySet().iterator().next());
        awaitReadiness("UP");
    }

    @Test
    void theManualShowsTheJob() throws IOException {
        String source = Files.readString(EXAMPLE.resolve("src/main/java/shop/Report.java"));

        assertThat(LocalCluster.home().resolve("docs/clients.md"))
                .content()
                .contains(source.substring(source.indexOf("@Singleton")));
    }

    private void startPod(String name, String endpoints, Path logs) {
        List<String> command = Boolean.getBoolean("ashlar.example.native")
                ? List.of(EXAMPLE.resolve("target/shop-1-runner").toString())
                : List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-jar",
                        EXAMPLE.resolve("target/quarkus-app/quarkus-run.jar").toString());
        Map<String, String> environment = Map.of(
                "HOSTNAME", name,
                "ASHLAR_ENDPOINT", endpoints,
                "ASHLAR_KEYSPACE", KEYSPACE,
                "QUARKUS_HTTP_HOST", "127.0.0.1",
                "QUARKUS_HTTP_PORT", Integer.toString(FreePorts.take().http()));
        pods.put(name, new LocalProcess(name, command, environment, logs.resolve(name)));
        pods.get(name).start();
    }

    private void awaitReadiness(String status) {
        pods.values()
                .forEach(pod -> cluster.await("the readiness " + status + " of pod " + pod.name(), () -> {
                    assertThat(pod.isAlive()).as(pod::logTail).isTrue();
                    return readiness(pod).equals(status);
                }));
    }

    /** The status of the example's own check; empty while the pod starts. */
    private static String readiness(LocalProcess pod) {
        URI probe = URI.create("http://127.0.0.1:" + pod.environment().get("QUARKUS_HTTP_PORT") + "/q/health/ready");
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest request =
                    HttpRequest.newBuilder(probe).timeout(LocalCluster.WAIT_MAX).build();
            return Http.parse(http.send(request, BodyHandlers.ofString()).body())
                    .at("/checks/0/status")
                    .asText();
        } catch (IOException starting) {
            return "";
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }

    private void changeGreeting(String greeting) {
        Patience.call(() -> client.put("config/shop.greeting", greeting));
        awaitReport(greeting + " from ");
    }

    private void awaitReport(String beginning) {
        cluster.await("the report '" + beginning + "'", () -> report().startsWith(beginning));
    }

    private String report() {
        return Patience.call(() -> client.get("{report}last")).map(Entry::text).orElse("");
    }

    private static int status(ServerProcess store, String method, String path) {
        return new Http(store.ports().url(), "")
                .send(method, "/v1/keyspaces/" + KEYSPACE + path, "")
                .status();
    }
}
