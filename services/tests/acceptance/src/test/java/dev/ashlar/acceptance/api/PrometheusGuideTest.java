package dev.ashlar.acceptance.api;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.SharedCluster;

import static org.assertj.core.api.Assertions.assertThat;

/** The configuration of docs/api.md in a real Prometheus: {@code PROMETHEUS}, or the program on the PATH. */
class PrometheusGuideTest {
    @RegisterExtension
    static final SharedCluster SHARED = SharedCluster.ONE_SHARD;

    private static final String PROGRAM = System.getenv().getOrDefault("PROMETHEUS", "prometheus");
    private static final Pattern CONFIGURATION = Pattern.compile("```yaml\n(scrape_configs:.*?)```", Pattern.DOTALL);
    private static final Pattern LISTENS = Pattern.compile("Listening on\" address=(127\\.0\\.0\\.1:\\d+)");

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path directory;

    @Test
    void targetsComeFromAKey() throws Exception {
        LocalCluster cluster = SHARED.cluster();
        URI store = URI.create(cluster.stores().getFirst().ports().url());
        put(store, "first");
        Matcher configuration = CONFIGURATION.matcher(Files.readString(Path.of("../../../docs/api.md")));
        assertThat(configuration.find()).isTrue();
        Files.writeString(
                directory.resolve("prometheus.yml"),
                configuration
                        .group(1)
                        .replace("localhost:8080", store.getAuthority())
                        .replace("refresh_interval: 10s", "refresh_interval: 1s"));
        Process prometheus = start();
        try {
            String targets = "http://" + address(prometheus) + "/api/v1/targets";
            cluster.await("the first target", () -> ask(targets).contains("\"team\":\"first\""));
            put(store, "second");
            cluster.await("the changed target", () -> ask(targets).contains("\"team\":\"second\""));
        } finally {
            prometheus.destroyForcibly();
            prometheus.onExit().join();
        }
    }

    private Process start() {
        try {
            return new ProcessBuilder(
                            PROGRAM,
                            "--config.file=" + directory.resolve("prometheus.yml"),
                            "--storage.tsdb.path=" + directory.resolve("data"),
                            "--web.listen-address=127.0.0.1:0")
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException missing) {
            System.err.println("SKIPPED PrometheusGuideTest: no " + PROGRAM + ": apt-get install prometheus");
            return Assumptions.abort("no " + PROGRAM);
        }
    }

    private static String address(Process prometheus) throws IOException {
        StringBuilder seen = new StringBuilder();
        BufferedReader lines = prometheus.inputReader(StandardCharsets.UTF_8);
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            Matcher listens = LISTENS.matcher(line);
            if (listens.find()) {
                // Nobody reads its further lines: they would fill the pipe and stop it.
                Thread.ofVirtual().start(() -> lines.lines().forEach(unread -> {}));
                return listens.group(1);
            }
            seen.append(line).append('\n');
        }
        throw new IOException("Prometheus has not started:\n" + seen);
    }

    /** Writes a target on this machine where nothing listens. */
    private void put(URI store, String team) throws IOException, InterruptedException {
        String value = "[{\"targets\": [\"127.0.0.1:1\"], \"labels\": {\"team\": \"" + team + "\"}}]";
        HttpRequest request = HttpRequest.newBuilder(store.resolve("/v1/kv/prometheus/shop"))
                .header("Content-Type", "application/json")
                .PUT(BodyPublishers.ofString(value))
                .build();
        assertThat(http.send(request, BodyHandlers.discarding()).statusCode()).isBetween(200, 201);
    }

    private String ask(String url) {
        try {
            return http.send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString())
                    .body();
        } catch (IOException notYet) {
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }
}
