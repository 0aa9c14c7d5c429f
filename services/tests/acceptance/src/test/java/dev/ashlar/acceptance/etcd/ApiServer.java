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
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import dev.ashlar.acceptance.api.TlsFiles;
import dev.ashlar.acceptance.cluster.FreePorts;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.launch.LocalProcess;

import static org.assertj.core.api.Assertions.assertThat;

/** A real API server of Kubernetes, {@code KUBE_APISERVER}, with a client that creates and watches ConfigMaps. */
final class ApiServer implements AutoCloseable {
    private static final String OBJECTS = "/api/v1/namespaces/default/configmaps";
    private static final String TOKEN = "token-of-the-test";

    /** Names of the objects that {@link #write} has created. */
    final List<String> created = new CopyOnWriteArrayList<>();
    /** Names and resource versions of the events of {@link #watch}. */
    final List<String> watched = new CopyOnWriteArrayList<>();

    final List<Long> versions = new CopyOnWriteArrayList<>();

    private final ObjectMapper json = new ObjectMapper();
    private final int port = FreePorts.take().http();
    private final HttpClient http;
    private final LocalProcess process;
    private volatile boolean writing = true;

    /**
     * @param certs the directory with its own certificate
     * @param options for its etcd
     * @param test names the directory of the log
     */
    ApiServer(Path certs, List<String> options, String test) throws IOException, GeneralSecurityException {
        http = TlsFiles.client(TlsFiles.context(certs, Optional.empty()));
        Path users = Files.writeString(certs.resolveSibling("users.csv"), TOKEN + ",test,1,system:masters\n");
        Path key = certs.resolve("tls.key");
        List<String> command = new ArrayList<>(List.of(Guide.program("KUBE_APISERVER")));
        command.addAll(options);
        command.addAll(List.of(
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--secure-port=" + port,
                "--tls-cert-file=" + certs.resolve("tls.crt"),
                "--tls-private-key-file=" + key,
                "--token-auth-file=" + users,
                "--service-account-issuer=https://localhost",
                "--service-account-key-file=" + certs.resolve("tls.crt"),
                "--service-account-signing-key-file=" + key));
        process = new LocalProcess(
                "kube-apiserver", command, Map.of(), Path.of("target/acceptance-logs", test, "apiserver.txt"));
    }

    /** Starts it, for the first time or again, and waits until it serves. */
    void start(LocalCluster cluster) {
        process.start();
        cluster.await("the API server", () -> status("/readyz") == 200 && status("/api/v1/namespaces/default") == 200);
    }

    void kill() {
        process.kill();
    }

    /** Creates objects one after the other. A conflict means that an earlier try, whose answer was lost, has worked. */
    Void write() throws IOException, InterruptedException {
        boolean isRepeated = false;
        while (writing || isRepeated) {
            String name = "object-" + created.size();
            int status = create(name);
            isRepeated = status != 201 && !(status == 409 && isRepeated);
            if (!isRepeated) {
                created.add(name);
            }
        }
        return null;
    }

    void stopWriting() {
        writing = false;
    }

    /** Returns the status of the response. */
    int create(String name) throws IOException, InterruptedException {
        HttpRequest request = request(OBJECTS)
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString("{\"metadata\":{\"name\":\"" + name + "\"}}"))
                .build();
        return http.send(request, BodyHandlers.discarding()).statusCode();
    }

    /** Follows the objects, and goes on from the last event when the server ends the watch. */
    Void watch(String from) throws IOException, InterruptedException {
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
                    versions.add(Long.parseLong(version));
                }
            }
        }
        return null;
    }

    JsonNode list() throws IOException, InterruptedException {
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

    @Override
    public void close() {
        writing = false;
        process.kill();
    }
}
