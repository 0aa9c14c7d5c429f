package dev.ashlar.cli.bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.migrate.Grpc;
import dev.ashlar.client.AshlarClient;
import dev.ashlar.client.http.ApiClient;
import dev.ashlar.client.http.Connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The generator against a server that behaves well, badly, or not at all. */
@Timeout(120)
class LoadGeneratorTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final String WRITTEN = response(201, "{}");
    private static final String VALUE = response(200, "0123456789abcdef");

    @Test
    void clientsKeepTheirConnections() throws Exception {
        try (TinyServer server = new TinyServer(_ -> VALUE)) {
            LoadResult result = run(ashlar(server.url(), LONG), Workload.GET, 1);

            assertThat(result.operations()).isEqualTo(server.requests.get());
            assertThat(result.counts().errors()).isEmpty();
            assertThat(server.connections).hasValue(1);
            assertThat(result.counts().latencies().getMaxValue()).isPositive();
            assertThat(result.servers().rssBytes()).isPositive();
        }
    }

    @Test
    void loadWritesEveryKeyOnceAndCountsTheRetriesOfTheJavaClient() throws Exception {
        Set<String> refused = ConcurrentHashMap.newKeySet();
        try (TinyServer server = new TinyServer(line -> refused.add(line) ? response(503, "") : WRITTEN)) {
            LoadResult result = run(ashlar(server.url(), LONG), Workload.LOAD, 20);

            assertThat(result.operations()).isEqualTo(60);
            assertThat(result.counts().errors()).isEqualTo(Map.of(Counts.FAILED_ATTEMPT, 60L));
            assertThat(result.counts().latencies().getMinValue())
                    .as("the latency includes the client's pause before the retry")
                    .isGreaterThan(Duration.ofMillis(45).toNanos());
            assertThat(server.requests).hasValue(120);
            assertThat(refused).contains("PUT /v1/kv/bench/%7B000000000000019%7D2 HTTP/1.1");
        }
    }

    @Test
    void loadRetriesForAClientThatDoesNot() throws Exception {
        Queue<String> refusals = new ConcurrentLinkedQueue<>(List.of(response(503, ""), response(503, "")));
        try (TinyServer server =
                new TinyServer(_ -> Optional.ofNullable(refusals.poll()).orElse(WRITTEN))) {
            LoadResult result = run(etcdJson(server.url(), LONG), Workload.LOAD, 3);

            assertThat(result.operations()).isEqualTo(60);
            assertThat(result.counts().errors()).isEqualTo(Map.of("http 503", 2L));
        }
    }

    @ParameterizedTest
    @CsvSource({"403, PT1H, REFUSED", "503, PT0.1S, UNREACHABLE"})
    void loadEndsWhenAKeyIsAlwaysRefused(int status, Duration retryLimit, ExitCode exit) throws Exception {
        try (TinyServer server = new TinyServer(_ -> response(status, ""));
                LoadGenerator generator = generator(etcdJson(server.url(), LONG), retryLimit)) {
            assertThatExceptionOfType(CliException.class)
                    .isThrownBy(() -> generator.run(Workload.LOAD, 2, Duration.ZERO, SHORT))
                    .withMessageContaining("a key could not be written (HTTP status " + status)
                    .matches(failure -> failure.exit() == exit);
        }
    }

    @Test
    void operationsOfTheWarmUpAreNotCounted() throws Exception {
        try (TinyServer server = new TinyServer(_ -> VALUE);
                LoadGenerator generator = generator(ashlar(server.url(), LONG), LONG)) {
            generator.run(Workload.GET, 1, Duration.ZERO, SHORT);
            server.requests.set(0);

            LoadResult result = generator.run(Workload.GET, 1, Duration.ofSeconds(3), SHORT);

            assertThat(result.operations()).isLessThan(server.requests.get());
        }
    }

    @Test
    void aResponseThatIsCutOffIsAnError() throws Exception {
        try (TinyServer server = new TinyServer(_ -> VALUE.substring(0, VALUE.length() - 3) + TinyServer.CLOSE)) {
            LoadResult result = run(etcdJson(server.url(), LONG), Workload.GET, 2);

            assertThat(result.operations()).isZero();
            assertThat(result.counts().errors()).containsOnlyKeys("connection");
        }
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aTransactionSucceedsOnlyIfItsComparisonsHeld(boolean held) throws Exception {
        try (TinyServer server = new TinyServer(_ -> response(200, "{\"succeeded\":" + held + "}"))) {
            LoadResult result = run(ashlar(server.url(), LONG), Workload.TXN, 2);

            long requests = server.requests.get();
            assertThat(result.operations()).isEqualTo(held ? requests : 0);
            assertThat(result.counts().errors()).isEqualTo(held ? Map.of() : Map.of("wrong response", requests));
        }
    }

    @Test
    void acquiringAndReleasingALockIsOneOperation() throws Exception {
        Queue<String> lines = new ConcurrentLinkedQueue<>();
        try (TinyServer server = new TinyServer(line -> {
            lines.add(line);
            return response(200, "{\"fencing_token\":1}");
        })) {
            LoadResult result = run(ashlar(server.url(), LONG), Workload.LOCK, 1);

            assertThat(result.counts().errors()).isEmpty();
            assertThat(lines).hasSize(2 * (int) result.operations());
            String first = String.valueOf(lines.poll());
            assertThat(first).startsWith("POST /v1/locks/bench/%7B0");
            assertThat(lines.poll()).isEqualTo(first.replace("POST", "DELETE"));
        }
    }

    @Test
    void aReadOfAnotherSizeIsAWrongResponse() throws Exception {
        try (TinyServer server = new TinyServer(_ -> response(200, "short"))) {
            LoadResult result = run(ashlar(server.url(), LONG), Workload.GET, 2);

            assertThat(result.operations()).isZero();
            assertThat(result.counts().errors()).containsOnlyKeys("wrong response");
        }
    }

    @Test
    void nobodyListens() throws Exception {
        URI url;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            url = URI.create("http://127.0.0.1:" + free.getLocalPort());
        }

        assertThat(run(ashlar(url, LONG), Workload.PUT, 2).counts().errors())
                .containsOnlyKeys("unreachable", Counts.FAILED_ATTEMPT);
        assertThat(run(etcdGrpc(url, LONG), Workload.PUT, 2).counts().errors()).containsOnlyKeys("connection");
    }

    @Test
    void aTimeoutAfterTheEndOfTheRunIsCounted() throws IOException, InterruptedException {
        try (ServerSocket silent = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            URI url = URI.create("http://127.0.0.1:" + silent.getLocalPort());
            Duration timeout = SHORT.multipliedBy(2);

            for (var target : List.of(etcdGrpc(url, timeout), etcdJson(url, timeout))) {
                assertThat(run(target, Workload.PUT, 1).counts().errors()).isEqualTo(Map.of("timeout", 1L));
            }
        }
    }

    private static String response(int status, String body) {
        return "HTTP/1.1 %d Status\r\nAshlar-Revision: 1\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(status, body.length(), body);
    }

    private static Function<Runnable, List<Target>> ashlar(URI url, Duration timeout) {
        return onFailedAttempt -> List.of(new AshlarTarget(AshlarClient.builder()
                .connection(connection(url, timeout))
                .toLeaders(false)
                .patient(false)
                .onFailedAttempt(onFailedAttempt)
                .build()));
    }

    private static Function<Runnable, List<Target>> etcdJson(URI url, Duration timeout) {
        return _ -> List.of(new EtcdJsonTarget(ApiClient.impatient(connection(url, timeout))));
    }

    private static Function<Runnable, List<Target>> etcdGrpc(URI url, Duration timeout) {
        return _ -> List.of(new EtcdGrpcTarget(Grpc.withoutRetries(url, "", timeout), () -> ""));
    }

    private static Connection connection(URI url, Duration timeout) {
        return new Connection(List.of(url), Optional.empty(), Optional.empty(), timeout);
    }

    private static LoadGenerator generator(Function<Runnable, List<Target>> targets, Duration retryLimit) {
        List<Long> self = List.of(ProcessHandle.current().pid());
        return new LoadGenerator(targets, new Payload(60, 24, 16, true), new KeyChoice.Uniform(60), retryLimit, self);
    }

    private static LoadResult run(Function<Runnable, List<Target>> targets, Workload workload, int clients)
            throws InterruptedException {
        try (LoadGenerator generator = generator(targets, LONG)) {
            return generator.run(workload, clients, Duration.ZERO, SHORT);
        }
    }
}
