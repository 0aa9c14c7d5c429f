package dev.ashlar.acceptance.release;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.backup.AshlarCli.Ran;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.Http;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;
import dev.ashlar.acceptance.cluster.Settings;
import dev.ashlar.acceptance.cluster.Unavailable;
import dev.ashlar.launch.Programs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** A restore is interrupted, and resumed after both the store and the command line have changed their version. */
@Tag("release")
class RestoreAcrossReleasesTest {
    @TempDir
    Path directory;

    @ParameterizedTest(name = "begun by an old store: {0}, by an old command line: {1}")
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void theOtherVersionsResume(boolean isOldStore, boolean isOldCli) throws Exception {
        Archive archive = Archive.unpack("backup-a94f0ffe", directory);
        String name = "restore-" + isOldStore + "-" + isOldCli;
        try (LocalCluster cluster = LocalCluster.start(name, new ClusterSize(1, 1, 1), settings(isOldStore))) {
            ServerProcess store = cluster.stores().getFirst();
            Http http = new Http(store.ports().url(), "");
            cluster.await("the key table", () -> cluster.view(store).stream()
                    .flatMap(view -> view.shards().stream())
                    .anyMatch(shard -> shard.data().format() >= 4));
            assertThat(interruptedRestore(isOldCli, http.url(), archive.backup())
                            .output())
                    .contains("continue with --resume");

            store.kill();
            store.startFrom(build(!isOldStore));
            cluster.awaitReady(store);
            succeeds(ashlar(!isOldCli, http.url(), "restore", "--resume", archive.backup()));

            var expected = archive.expected();
            Unavailable.retry("the keyspaces", () -> StoredKeyspace.checkAll(http, store.etcdPort(), expected));
            Unavailable.retry("the keys", new StoredKeys(http, expected)::checkRestored);
            Path again = directory.resolve("again.backup");
            succeeds(ashlar(!isOldCli, http.url(), "backup", again));
            succeeds(ashlar(isOldCli, http.url(), "backup", "--verify", again));
        }
    }

    /** Restores through a proxy that fails after the first request with rows. */
    private static Ran interruptedRestore(boolean isOldCli, String store, Path backup) throws Exception {
        AtomicBoolean isBroken = new AtomicBoolean();
        HttpServer proxy = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            proxy.createContext("/", exchange -> {
                try (exchange) {
                    byte[] body = exchange.getRequestBody().readAllBytes();
                    if (isBroken.get()) {
                        exchange.sendResponseHeaders(500, -1);
                        return;
                    }
                    isBroken.set(exchange.getRequestURI().getPath().endsWith("/rows") && body.length > 0);
                    HttpRequest request = HttpRequest.newBuilder(URI.create(store + exchange.getRequestURI()))
                            .method(exchange.getRequestMethod(), BodyPublishers.ofByteArray(body))
                            .build();
                    HttpResponse<byte[]> response = client.sendAsync(request, BodyHandlers.ofByteArray())
                            .join();
                    int length = response.body().length;
                    exchange.sendResponseHeaders(response.statusCode(), length == 0 ? -1 : length);
                    exchange.getResponseBody().write(response.body());
                }
            });
            proxy.start();
            Ran ran = ashlar(isOldCli, "http://127.0.0.1:" + proxy.getAddress().getPort(), "restore", backup);
            assertThat(isBroken).as(ran.output()).isTrue();
            return ran;
        } finally {
            proxy.stop(0);
        }
    }

    private static Ran ashlar(boolean isOld, String store, Object... arguments)
            throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("-e", store, "--timeout", "2m"));
        Stream.of(arguments).map(Object::toString).forEach(words::add);
        if (!isOld) {
            return AshlarCli.run(store, words.toArray());
        }
        String jar = Release.LAST.commandLine().toString();
        words.addAll(0, List.of(Programs.java().toString(), "-XX:TieredStopAtLevel=1", "-jar", jar));
        Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Ran(process.waitFor(), output);
    }

    private static void succeeds(Ran ran) {
        assertThat(ran.exit()).as(ran.output()).isZero();
    }

    private static Programs build(boolean isOld) {
        return isOld ? Release.LAST.services() : Programs.find();
    }

    private static Settings settings(boolean isOld) {
        return new Settings() {
            @Override
            public void apply(String name, Map<String, String> environment) {
                Settings.ETCD.apply(name, environment);
            }

            @Override
            public Programs build() {
                return RestoreAcrossReleasesTest.build(isOld);
            }
        };
    }
}
