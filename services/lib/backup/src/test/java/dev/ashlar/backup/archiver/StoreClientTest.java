package dev.ashlar.backup.archiver;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.backup.FakeS3;
import dev.ashlar.backup.archive.Chain;
import dev.ashlar.backup.archive.Mark;
import dev.ashlar.backup.archive.ObjectName;
import dev.ashlar.backup.archive.Position;
import dev.ashlar.client.http.Connection;
import dev.ashlar.client.http.JsonValue;
import dev.ashlar.common.cluster.ArchiveWarning;
import dev.ashlar.common.cluster.ClusterHeader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class StoreClientTest {
    private static final Mark MARK = new Mark(new Position(7, 1, 2), 4, 0, 0);
    private static final byte[] COMPACTED = "{\"code\":\"compacted\"}".getBytes(StandardCharsets.UTF_8);

    private final List<HttpServer> stores = new ArrayList<>();
    private final Map<Integer, Integer> statuses = new ConcurrentHashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final Map<Integer, Long> clocksAheadMs = new ConcurrentHashMap<>();
    private volatile String warnings;
    private volatile String cluster = "c";
    private volatile String named;
    private boolean isDnsUp = true;
    private StoreClient client;

    private String address(int store) {
        return "127.0.0.1:" + stores.get(store).getAddress().getPort();
    }

    /** Three stores with one shard. Each responds with its status, and names the last one as the leader. */
    @BeforeEach
    void start() throws IOException {
        for (int i = 0; i < 3; i++) {
            int store = i;
            stores.add(HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0));
            stores.get(i).createContext("/v1/cluster", exchange -> {
                String wanted = exchange.getRequestHeaders().getFirst(ClusterHeader.NAME);
                if (wanted == null || wanted.equals(cluster)) {
                    FakeS3.send(exchange, 200, view());
                } else {
                    exchange.getResponseHeaders().set(ClusterHeader.NAME, ClusterHeader.OTHER);
                    FakeS3.send(exchange, 503, "{}");
                }
            });
            stores.get(i).createContext("/v1/archive", exchange -> {
                requests.add(store + " " + exchange.getRequestHeaders().getFirst("Authorization"));
                exchange.getResponseHeaders().set("Ashlar-Leader", address(2));
                named = exchange.getRequestHeaders().getFirst(ClusterHeader.NAME);
                warnings = exchange.getRequestHeaders().getFirst(ArchiveWarning.HEADER);
                if (clocksAheadMs.containsKey(store)) {
                    exchange.getResponseHeaders()
                            .set(
                                    ArchiveWarning.CLOCK_HEADER,
                                    Long.toString(System.currentTimeMillis() + clocksAheadMs.get(store)));
                }
                exchange.sendResponseHeaders(statuses.get(store), 0);
                exchange.getResponseBody().write(statuses.get(store) == 410 ? COMPACTED : MARK.encode());
                exchange.close();
            });
            stores.get(i).start();
        }
        client = new StoreClient(
                new Connection(
                        List.of(URI.create("http://" + address(0))),
                        Optional.of("secret"),
                        Optional.empty(),
                        Duration.ofSeconds(1)),
                _ -> isDnsUp);
        assertThat(client.discover()).isEqualTo(new Source.Cluster("c", 1));
    }

    private String view() {
        List<Integer> all = List.of(0, 1, 2);
        return JsonValue.line(JsonValue.object(
                "cluster_id", cluster,
                "stores",
                        all.stream()
                                .map(i -> JsonValue.object("name", "s" + i, "disk_id", "d", "http_address", address(i)))
                                .toList(),
                "shards",
                        List.of(JsonValue.object(
                                "shard",
                                0,
                                "replicas",
                                all.stream()
                                        .map(i -> JsonValue.object("store", "s" + i + ".d", "kind", "voter"))
                                        .toList()))));
    }

    @AfterEach
    void stop() {
        stores.forEach(store -> store.stop(0));
    }

    @Test
    void anotherClusterIsFollowedOnlyWhileTheNameResolves() throws IOException {
        isDnsUp = false;
        assertThat(client.discover().id()).isEqualTo("c");

        cluster = "new";
        assertThatThrownBy(client::discover).hasMessageContaining("503");

        isDnsUp = true;
        assertThat(client.discover().id()).isEqualTo("new");
    }

    /** Another cluster checks this header before the token, whose refusal would end the archiver. */
    @Test
    void aRequestForDataNamesTheClusterInItsHeader() throws IOException {
        statuses.put(0, 200);

        client.mark("c", 0);

        assertThat(named).isEqualTo("c");
    }

    @Test
    void theNamedLeaderIsAskedNextAndFirstFromThenOn() throws IOException {
        statuses.putAll(Map.of(0, 503, 1, 503, 2, 200));

        assertThat(List.of(client.mark("c", 0), client.mark("c", 0))).containsOnly(MARK);

        assertThat(requests).containsExactly("0 Bearer secret", "2 Bearer secret", "2 Bearer secret");
    }

    @ParameterizedTest
    @CsvSource({"410, true", "503, false"})
    void entriesAreCertainlyReleasedOnlyWhenEveryReplicaSaysSo(int third, boolean isCertain) {
        statuses.putAll(Map.of(0, 410, 1, 410, 2, third));

        assertThatThrownBy(() -> client.entries("c", 0, 1, 2))
                .isInstanceOfSatisfying(Source.ReleasedException.class, released -> assertThat(released.isCertain)
                        .isEqualTo(isCertain));
    }

    @Test
    void theStatusOfAProxyDoesNotProveThatEntriesAreReleased() {
        stores.forEach(
                store -> store.createContext("/v1/archive/entries", exchange -> FakeS3.send(exchange, 410, "gone")));

        assertThatThrownBy(() -> client.entries("c", 0, 1, 2)).isExactlyInstanceOf(IOException.class);
    }

    @Test
    void aRefusedTokenIsToldFromOtherFailures() {
        statuses.putAll(Map.of(0, 401, 1, 401, 2, 401));

        assertThatThrownBy(() -> client.mark("c", 0)).isInstanceOf(Source.DeniedException.class);
    }

    @Test
    void aStoreThatFreezesWithinABodyIsLeftForTheNext() throws IOException {
        statuses.putAll(Map.of(1, 200, 2, 200));
        stores.getFirst().createContext("/v1/archive/marks", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(1);
            exchange.getResponseBody().flush();
        });

        assertThat(client.mark("c", 0)).isEqualTo(MARK);
    }

    @Test
    void aCheckpointArrivesWholeOrFails() throws IOException {
        byte[] checkpoint = new byte[8 << 20];
        new Random(1).nextBytes(checkpoint);
        stores.getFirst().createContext("/v1/archive/checkpoints", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(checkpoint);
            if (exchange.getRequestURI().getQuery().contains("broken")) {
                throw new IOException("the server closes the connection");
            }
            exchange.close();
        });

        try (InputStream whole = client.checkpoint("c", 0)) {
            assertThat(Arrays.mismatch(whole.readAllBytes(), checkpoint)).isEqualTo(-1);
        }
        try (InputStream broken = client.checkpoint("broken", 0)) {
            assertThatThrownBy(broken::readAllBytes).hasMessageContaining("in the middle of the response");
        }
    }

    @Test
    void aStoreWithANewDiskIsNoReplica() throws IOException {
        stores.getFirst().removeContext("/v1/cluster");
        stores.getFirst()
                .createContext("/v1/cluster", exchange -> FakeS3.send(exchange, 200, view().replace("s0.d", "s0.old")));
        statuses.putAll(Map.of(0, 200, 1, 200, 2, 200));

        client.discover();
        client.mark("c", 0);

        assertThat(requests).containsExactly("1 Bearer secret");
    }

    /** The third store is of release 0.3.0, and sends no time. */
    @ParameterizedTest
    @CsvSource({"90000, 90000, s behind", "-90000, -90000, s ahead", "90000, 0, ''", "1500, 1500, ''"})
    void aClockThatDiffersFromAllStoresIsLoggedAndReported(long firstMs, long secondMs, String logged) {
        statuses.putAll(Map.of(0, 200, 1, 200, 2, 200));
        clocksAheadMs.putAll(Map.of(0, firstMs, 1, secondMs));
        ArchiverState state = new ArchiverState();
        state.uploaded(new ObjectName.Log(new Chain("c", 1, 0), 0, 1, 1, "id"), 0);
        List<String> lines = new ArrayList<>();
        Reporter reporter = new Reporter(client, state, new Notes(lines::add, "reporting"));

        reporter.step();
        reporter.step();

        assertThat(lines).hasSize(logged.isEmpty() ? 0 : 1).allMatch(line -> line.contains(logged));
        assertThat(warnings).isEqualTo(logged.isEmpty() ? "base_missing" : "base_missing,clock_skew");
    }
}
