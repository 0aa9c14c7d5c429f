package dev.ashlar.acceptance.etcd;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.api.TlsFiles;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.FreePorts;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.launch.LocalProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** The options of the guide in a real API server of Kubernetes, {@code KUBE_APISERVER}, with tokens and TLS. */
@Tag("programs")
class KubernetesGuideTest {
    private static final String OBJECTS = "/api/v1/namespaces/default/configmaps";
    private static final String TOKEN = "token-of-the-test";
    private static final int OBJECTS_EACH_STEP = 30;

    private final ObjectMapper json = new ObjectMapper();
    private final int port = FreePorts.take().http();
    private final List<String> created = new CopyOnWriteArrayList<>();
    private final List<String> watched = new CopyOnWriteArrayList<>();
    private volatile boolean writing = true;
    private HttpClient http;

    @TempDir
    private Path directory;

    @Test
    void objectsAndTheirWatchOutliveAnUpdateAndAKill() throws Exception {
        String program = Guide.program("KUBE_APISERVER");
        Secrets secrets = Guide.setUp(directory);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                LocalCluster cluster =
                        LocalCluster.start("kubernetes-guide", new ClusterSize(3, 1, 1), secrets.withCertificates());
                EtcdService service = new EtcdService(cluster);
                LocalProcess server = apiServer(program, secrets, service)) {
            http = TlsFiles.client(TlsFiles.context(secrets.certs(), Optional.empty()));
            cluster.await("the keyspace", () -> keys(service, secrets.tokens().get("kubernetes"))
                    .has("header"));
            server.start();
            cluster.await(
                    "the API server", () -> status("/readyz") == 200 && status("/api/v1/namespaces/default") == 200);
            assertThat(keys(service, secrets.tokens().get("kubernetes"))
                            .path("count")
                            .asLong())
                    .isPositive();
            assertThat(keys(service, secrets.tokens().get("root")).fieldNames())
                    .toIterable()
                    .as("the keys of default")
                    .containsExactly("header");
            String version = list().path("metadata").path("resourceVersion").asText();
            Future<?> watch = threads.submit(() -> watch(version));
            Future<?> writer = threads.submit(this::write);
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
                writing = false;
            }
            writer.get();
            cluster.await("the watch to tell the last object", () -> watched.contains(created.getLast()));

            assertThat(watched).isEqualTo(created);
            server.kill();
            watch.cancel(true);
            server.start();
            cluster.await("the API server again", () -> status("/readyz") == 200);
            assertThat(list().path("items").findValuesAsText("name")).containsExactlyInAnyOrderElementsOf(created);
        }
    }

    /** Counts the keys of the keyspace that a token selects. */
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

    private LocalProcess apiServer(String program, Secrets secrets, EtcdService service)
            throws IOException, InterruptedException {
        Secrets.certificate(secrets.clients(), "kubernetes");
        Path users = Files.writeString(directory.resolve("users.csv"), TOKEN + ",test,1,system:masters\n");
        List<String> command = new ArrayList<>(List.of(program));
        Guide.block("--etcd-servers")
                .replace("cluster-a.ashlar.svc:2379", service.address())
                .replaceAll("=(certs|clients)/", "=" + directory + "/$1/")
                .lines()
                .forEach(command::add);
        Path key = secrets.certs().resolve("tls.key");
        command.addAll(List.of(
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--secure-port=" + port,
                "--tls-cert-file=" + secrets.certs().resolve("tls.crt"),
                "--tls-private-key-file=" + key,
                "--token-auth-file=" + users,
                "--service-account-issuer=https://localhost",
                "--service-account-key-file=" + secrets.certs().resolve("tls.crt"),
                "--service-account-signing-key-file=" + key,
                "--etcd-compaction-interval=5s"));
        return new LocalProcess(
                "kube-apiserver", command, Map.of(), Path.of("target/acceptance-logs/kubernetes-guide/apiserver.txt"));
    }

    /** Creates objects one after the other. A conflict means that an earlier try, whose answer was lost, has worked. */
    private Void write() throws IOException, InterruptedException {
        boolean isRepeated = false;
        while (writing || isRepeated) {
            String name = "object-" + created.size();
            HttpRequest request = request(OBJECTS)
                    .header("Content-Type", "application/json")
                    .POST(BodyPublishers.ofString("{\"metadata\":{\"name\":\"" + name + "\"}}"))
                    .build();
            int status = http.send(request, BodyHandlers.discarding()).statusCode();
            isRepeated = status != 201 && !(status == 409 && isRepeated);
            if (!isRepeated) {
                created.add(name);
            }
        }
        return null;
    }

    /** Follows the objects, and goes on from the last event when the server ends the watch. */
    private Void watch(String from) throws IOException, InterruptedException {
        String version = from;
        while (!Thread.currentThread().isInterrupted()) {
            HttpRequest request =
                    request(OBJECTS + "?watch=1&resourceVersion=" + version).build();
            try (Stream<String> lines =
                    http.send(request, BodyHandlers.ofLines()).body()) {
                for (String line : (Iterable<String>) lines::iterator) {
                    JsonNode object = json.readTree(line).path("object").path("metadata");
                    watched.add(object.path("name").asText(line));
                    version = object.path("resourceVersion").asText(version);
                }
            }
        }
        return null;
    }

    private JsonNode list() throws IOException, InterruptedException {
        HttpResponse<String> answer = http.send(request(OBJECTS).build(), BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return json.readTree(answer.body());
    }

    private int status(String path) {
        try {
            return http.send(request(path).build(), BodyHandlers.discarding()).statusCode();
        } catch (IOException notYet) {
            return 0;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(90))
                .header("Authorization", "Bearer " + TOKEN);
    }
}
