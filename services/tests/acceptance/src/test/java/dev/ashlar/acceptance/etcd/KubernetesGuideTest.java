package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.api.TlsFiles;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** The options of the guide in a real API server of Kubernetes, {@code KUBE_APISERVER}, with tokens and TLS. */
@Tag("programs")
class KubernetesGuideTest {
    private static final int OBJECTS_EACH_STEP = 30;

    private final ObjectMapper json = new ObjectMapper();
    private HttpClient http;

    @TempDir
    private Path directory;

    @Test
    void objectsAndTheirWatchOutliveAnUpdateAndAKill() throws Exception {
        Guide.program("KUBE_APISERVER");
        Secrets secrets = Guide.setUp(directory);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                LocalCluster cluster =
                        LocalCluster.start("kubernetes-guide", new ClusterSize(3, 1, 1), secrets.withCertificates());
                EtcdService service = new EtcdService(cluster);
                ApiServer server = apiServer(secrets, service)) {
            List<String> created = server.created;
            http = TlsFiles.client(TlsFiles.context(secrets.certs(), Optional.empty()));
            cluster.await("the keyspace", () -> keys(service, secrets.tokens().get("kubernetes"))
                    .has("header"));
            server.start(cluster);
            assertThat(keys(service, secrets.tokens().get("kubernetes"))
                            .path("count")
                            .asLong())
                    .isPositive();
            assertThat(itemsOfDefault(cluster, secrets.tokens().get("root"))).isEqualTo("[]");
            String version =
                    server.list().path("metadata").path("resourceVersion").asText();
            Future<?> watch = threads.submit(() -> server.watch(version));
            Future<?> writer = threads.submit(server::write);
            Runnable goesOn = () -> {
                int goal = created.size() + OBJECTS_EACH_STEP;
                cluster.await("more objects", () -> created.size() >= goal);
            };

            try {
                goesOn.run();
                service.rollingUpdate(goesOn);
                ServerProcess leader = cluster.leaderOf("any");
                leader.kill();
                goesOn.run();
            } finally {
                server.stopWriting();
            }
            writer.get();
            cluster.await("the watch to tell the last object", () -> server.watched.contains(created.getLast()));

            assertThat(server.watched).isEqualTo(created);
            server.kill();
            watch.cancel(true);
            server.start(cluster);
            assertThat(server.list().path("items").findValuesAsText("name"))
                    .containsExactlyInAnyOrderElementsOf(created);
        }
    }

    /** Counts the keys of the keyspace that a token selects. */
    /** Asks the HTTP API, since etcd's port refuses a token for several keyspaces at an IP address. */
    private String itemsOfDefault(LocalCluster cluster, String token) throws IOException, InterruptedException {
        int port = URI.create(cluster.stores().getFirst().ports().url()).getPort();
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + "/v1/kv"))
                .header("Authorization", "Bearer " + token)
                .build();
        String page = http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        return json.readTree(page).path("items").toString();
    }

    private JsonNode keys(EtcdService service, String token) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + service.address() + "/v3/kv/range"))
                .header("Authorization", token)
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{\"key\":\"AA==\",\"range_end\":\"AA==\",\"count_only\":true}"))
                .build();
        try {
            return json.readTree(
                    http.send(request, HttpResponse.BodyHandlers.ofString()).body());
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private ApiServer apiServer(Secrets secrets, EtcdService service) throws Exception {
        Secrets.certificate(secrets.clients(), "kubernetes");
        List<String> options = new ArrayList<>(List.of("--etcd-compaction-interval=5s"));
        Guide.block("--etcd-servers")
                .replace("cluster-a.ashlar.svc:2379", service.address())
                .replaceAll("=(certs|clients)/", "=" + directory + "/$1/")
                .lines()
                .forEach(options::add);
        return new ApiServer(secrets.certs(), options, "kubernetes-guide");
    }
}
