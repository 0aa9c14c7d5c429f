package dev.ashlar.acceptance.disk;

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
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.acceptance.backup.AshlarCli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Data that a released version stored can be opened completely. The directory {@code RELEASED_DATA} contains for each
 * data format the data directories of a cluster, {@code formatN.tar.zst}, and the expected content,
 * {@code formatN.json.zst}.
 *
 * <p>The cluster gets its original ports: its map names them, and on other ports its stores would first call the
 * processes that listen there now. If a port is taken, {@code ashlar dev} starts nothing.
 */
class ReleasedDataTest {
    private static final String FOLDER = "RELEASED_DATA";
    private static final int PORT_OFFSET = 5_000;
    private static final String STORE = "http://127.0.0.1:" + (8_080 + PORT_OFFSET);
    private static final String COORDINATOR = "http://127.0.0.1:" + (8_180 + PORT_OFFSET);
    private static final String ETCD = "http://127.0.0.1:" + (2_379 + PORT_OFFSET);
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private final ObjectMapper json = new ObjectMapper();
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(10))
            .build();

    @TempDir
    Path data;

    @ParameterizedTest(name = "format {0}")
    @ValueSource(ints = {1, 2})
    void releasedDataOpensCompletely(int format) throws Exception {
        String archive = archives().resolve("format" + format).toString();
        JsonNode expected = json.readTree(run("zstd", "-dc", archive + ".json.zst"));
        run("tar", "-C", data, "--use-compress-program=zstd -d --long=27", "-xf", archive + ".tar.zst");
        Path output = data.resolve("output");

        Process cluster = AshlarCli.start(output, "dev", "--port-offset", PORT_OFFSET, "--data", data, "--etcd");
        try {
            await().atMost(PATIENCE)
                    .until(() -> !cluster.isAlive() || Files.readString(output).contains("Ready after"));
            assertThat(cluster.isAlive()).as(Files.readString(output)).isTrue();

            // A list is interrupted when a leadership moves.
            await().atMost(PATIENCE)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(() -> assertThat(items(send("GET", "/v1/kv", "", "Accept", "application/x-ndjson")
                                    .body()))
                            .isEqualTo(items(expected.get("items"))));
            assertThat(send("POST", "/v1/locks/%7Bt%7Dlock", "{\"owner\":\"thief\",\"ttl\":\"1s\"}")
                            .statusCode())
                    .as("the lock is held")
                    .isEqualTo(409);
            String key = expected.path("idempotency_key").asText("released-2");
            HttpResponse<String> repeated =
                    send("PUT", "/v1/kv/once", "paid", "Content-Type", "text/plain", "Idempotency-Key", key);
            assertThat(json.readTree(repeated.body()).get("revision"))
                    .as("a write that is repeated is not applied again")
                    .isEqualTo(expected.get("once").get("revision"));
            keyspacesComeWithFinalize();
        } finally {
            cluster.destroy();
            if (!cluster.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                cluster.destroyForcibly().waitFor();
            }
        }
    }

    private void keyspacesComeWithFinalize() throws IOException, InterruptedException {
        assertThat(etcdPut()).contains("ashlar finalize");

        await().atMost(PATIENCE)
                .until(() -> AshlarCli.run(COORDINATOR, "finalize").exit() == 0);

        await().atMost(PATIENCE).until(() -> etcdPut().contains("revision"));
        await().atMost(PATIENCE)
                .until(() -> AshlarCli.run(STORE, "keyspace", "create", "team").exit() == 0);
        assertThat(send("GET", "/v1/kv/once", "").body()).isEqualTo("paid");
    }

    private String etcdPut() throws IOException, InterruptedException {
        HttpRequest put = HttpRequest.newBuilder(URI.create(ETCD + "/v3/kv/put"))
                .POST(BodyPublishers.ofString("{\"key\":\"YQ==\"}"))
                .build();
        return http.send(put, BodyHandlers.ofString()).body();
    }

    private static Path archives() {
        String folder = System.getenv(FOLDER);
        if (folder == null || folder.isEmpty()) {
            System.err.println("SKIPPED ReleasedDataTest: " + FOLDER + " names no folder with released data");
            Assumptions.abort(FOLDER + " is not set");
        }
        return Path.of(folder);
    }

    private Map<String, JsonNode> items(String lines) throws IOException {
        Map<String, JsonNode> items = new TreeMap<>();
        for (String line : lines.lines().filter(each -> !each.isBlank()).toList()) {
            JsonNode item = json.readTree(line);
            items.put(item.path("key").asText(), stored(item));
        }
        return items;
    }

    private Map<String, JsonNode> items(JsonNode all) {
        Map<String, JsonNode> items = new TreeMap<>();
        all.forEach(item -> items.put(item.get("key").asText(), stored(item)));
        return items;
    }

    private JsonNode stored(JsonNode item) {
        ObjectNode stored = json.createObjectNode();
        for (String field : List.of("value", "revision", "content_type")) {
            stored.set(field, item.get(field));
        }
        return stored;
    }

    private HttpResponse<String> send(String method, String path, String body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(STORE + path))
                .timeout(Duration.ofSeconds(60))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return http.send(request.build(), BodyHandlers.ofString());
    }

    private static byte[] run(Object... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Stream.of(command).map(Object::toString).toList())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        byte[] output = process.getInputStream().readAllBytes();
        assertThat(process.waitFor()).as(command[0] + "'s exit code").isZero();
        return output;
    }
}
