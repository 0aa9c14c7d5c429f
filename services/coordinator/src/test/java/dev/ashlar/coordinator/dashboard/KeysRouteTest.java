package dev.ashlar.coordinator.dashboard;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.access.Access;
import dev.ashlar.access.filter.AccessFilter;
import dev.ashlar.access.filter.Origins;
import dev.ashlar.coordinator.http.AccessRoute;

import static org.assertj.core.api.Assertions.assertThat;

/** The proxy for keys and locks, behind the real access filter and in front of simulated stores. */
class KeysRouteTest {
    private static final Access NO_TOKENS = Access.of("off", Optional.empty(), Optional.empty(), "127.0.0.1");

    /** A request as a store received it. */
    private record Got(String method, String uri, String authorization, String ifMatch, String origin, Buffer body) {}

    private final Vertx vertx = Vertx.vertx();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final BlockingQueue<Got> got = new LinkedBlockingQueue<>();

    @TempDir
    Path directory;

    @AfterEach
    void stop() throws Exception {
        http.close();
        await(vertx.close());
    }

    @Test
    void requestAndAnswerAreForwardedUnchanged() throws Exception {
        int coordinator = coordinator(NO_TOKENS, store(request -> request.response()
                .setStatusCode(412)
                .putHeader("ETag", "\"7\"")
                .putHeader("Content-Type", "application/problem+json")
                .putHeader("Ashlar-Shard", "3")
                .putHeader("Ashlar-Expires-In-Ms", "59000")
                .end("{\"code\":\"revision_mismatch\"}")));

        HttpResponse<String> answer =
                send(coordinator, "PUT", "/v1/kv/a//b/../%7Bt%7D?ttl=1h", "new", "If-Match", "\"6\"");

        assertThat(got.take())
                .isEqualTo(new Got("PUT", "/v1/kv/a//b/../%7Bt%7D?ttl=1h", null, "\"6\"", null, text("new")));
        assertThat(answer.statusCode()).isEqualTo(412);
        assertThat(answer.body()).isEqualTo("{\"code\":\"revision_mismatch\"}");
        assertThat(answer.headers().map())
                .containsEntry("etag", List.of("\"7\""))
                .containsEntry("content-type", List.of("application/problem+json"))
                .containsEntry("ashlar-shard", List.of("3"))
                .containsEntry("ashlar-expires-in-ms", List.of("59000"))
                .containsEntry("cache-control", List.of("no-store"));
    }

    @Test
    void aStoreThatHangsIsAskedLast() throws Exception {
        int coordinator = coordinator(
                NO_TOKENS, store(_ -> {}), store(request -> request.response().end("served")));
        HttpRequest read = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + coordinator + "/v1/locks"))
                .timeout(Duration.ofSeconds(1))
                .build();

        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .ignoreException(HttpTimeoutException.class)
                .until(() -> http.send(read, BodyHandlers.ofString()).body().equals("served"));
    }

    @Test
    void theLargestValuePassesBothWays() throws Exception {
        String large = "v".repeat(1 << 20);
        int coordinator =
                coordinator(NO_TOKENS, store(request -> request.response().end(large)));

        assertThat(send(coordinator, "PUT", "/v1/kv/large", large).body()).isEqualTo(large);
        assertThat(got.take().body().toString()).isEqualTo(large);
        HttpResponse<String> refused = send(coordinator, "PUT", "/v1/kv/large", large + "v");
        assertThat(refused.statusCode()).isEqualTo(413);
        assertThat(refused.body()).contains("value_too_large");
        assertThat(got).isEmpty();
    }

    /** The store must get the caller's token: that of the process would let everybody read and write everything. */
    @Test
    void storeGetsTokenOfCallerOnly() throws Exception {
        Path tokens = Files.writeString(directory.resolve("tokens.json"), """
                {"tokens":[{"token_sha256":"%s","name":"reader","grants":[{"prefix":"app/","role":"read"}]}]}
                """.formatted(sha256("secret-of-reader")));
        Path peer = Files.writeString(directory.resolve("peer"), "peer-secret-".repeat(4));
        int store = store(request -> request.response().end());
        try (Access on = Access.of("on", Optional.of(tokens.toString()), Optional.of(peer.toString()), "127.0.0.1");
                Access off =
                        Access.of("off", Optional.of(tokens.toString()), Optional.of(peer.toString()), "127.0.0.1")) {
            int asks = coordinator(on, store);
            int asksNot = coordinator(off, store);

            assertThat(send(asks, "GET", "/v1/kv/app/x", "").statusCode()).isEqualTo(401);
            assertThat(send(asks, "GET", "/v1/kv/app/x", "", "Authorization", "Bearer secret-of-reader")
                            .statusCode())
                    .isEqualTo(200);
            assertThat(send(asksNot, "GET", "/v1/kv/app/y", "").statusCode()).isEqualTo(200);

            assertThat(got.take().authorization()).isEqualTo("Bearer secret-of-reader");
            assertThat(got.take().authorization()).isNull();
            assertThat(got).isEmpty();
        }
    }

    @Test
    void pagesOfOtherOriginsChangeNothing() throws Exception {
        int coordinator =
                coordinator(NO_TOKENS, store(request -> request.response().end()));
        String own = "http://127.0.0.1:" + coordinator;

        assertThat(send(coordinator, "PUT", "/v1/kv/a", "x", "Origin", "http://other.example")
                        .statusCode())
                .isEqualTo(403);
        assertThat(send(coordinator, "DELETE", "/v1/kv/a", "", "Sec-Fetch-Site", "cross-site")
                        .statusCode())
                .isEqualTo(403);
        assertThat(got).isEmpty();
        assertThat(send(coordinator, "PUT", "/v1/kv/a", "x", "Origin", own).statusCode())
                .isEqualTo(200);
        assertThat(got.take().origin()).isNull();
    }

    @Test
    void browserDoesNotExecuteValues() throws Exception {
        int coordinator = coordinator(NO_TOKENS, store(request -> request.response()
                .putHeader("Content-Type", "text/html")
                .end("<script>alert(1)</script>")));

        HttpResponse<String> answer = send(coordinator, "GET", "/v1/kv/page", "");

        assertThat(answer.headers().firstValue("Content-Security-Policy"))
                .hasValueSatisfying(policy -> assertThat(policy)
                        .contains("default-src 'none'", "sandbox")
                        .doesNotContain("allow-scripts"));
        assertThat(answer.headers().firstValue("X-Content-Type-Options")).hasValue("nosniff");
    }

    @Test
    void onlyKeysLocksAndKeyspacesAreForwarded() throws Exception {
        int coordinator =
                coordinator(NO_TOKENS, store(request -> request.response().end()));

        for (String refused : List.of(
                "PUT /v1/kv",
                "GET /v1/batch",
                "POST /v1/locks",
                "POST /v1/kv/a",
                "POST /v1/kv/../finalize",
                "PUT /v1/history",
                "POST /v1/locks/a")) {
            String[] call = refused.split(" ", 2);
            HttpResponse<String> answer = send(coordinator, call[0], call[1], "");
            assertThat(answer.statusCode()).as(refused).isEqualTo(405);
            assertThat(answer.headers().firstValue("Allow")).as(refused).isPresent();
        }
        for (String other :
                List.of("/v1/txn", "/v1/kvx", "/v1/locksx", "/v1/batch/a", "/v1/watch", "/internal/v1/shards/0/scan")) {
            assertThat(send(coordinator, "GET", other, "").body()).as(other).isEqualTo("another route");
        }
        assertThat(got).isEmpty();
        assertThat(send(coordinator, "GET", "/v1/kv?prefix=a/", "").statusCode())
                .isEqualTo(200);
        assertThat(send(coordinator, "GET", "/v1/locks/a", "").statusCode()).isEqualTo(200);
        assertThat(send(coordinator, "GET", "/v1/locks?prefix=a", "").statusCode())
                .isEqualTo(200);
        assertThat(send(coordinator, "DELETE", "/v1/kv?prefix=a/", "").statusCode())
                .isEqualTo(200);
        assertThat(send(coordinator, "GET", "/v1/history?key=a", "").statusCode())
                .isEqualTo(200);
        assertThat(send(coordinator, "GET", "/v1/keyspaces", "").statusCode()).isEqualTo(200);
        assertThat(send(coordinator, "DELETE", "/v1/locks/a?owner=b", "").statusCode())
                .isEqualTo(200);
        assertThat(got).extracting(Got::method).containsExactly("GET", "GET", "GET", "DELETE", "GET", "GET", "DELETE");
        assertThat(got)
                .extracting(Got::uri)
                .containsExactly(
                        "/v1/kv?prefix=a/",
                        "/v1/locks/a",
                        "/v1/locks?prefix=a",
                        "/v1/kv?prefix=a/",
                        "/v1/history?key=a",
                        "/v1/keyspaces",
                        "/v1/locks/a?owner=b");
    }

    @Test
    void callsForKeysPassInAKeyspaceButItsAdministrationDoesNot() throws Exception {
        int coordinator =
                coordinator(NO_TOKENS, store(request -> request.response().end()));

        send(coordinator, "PUT", "/v1/keyspaces/team/kv/a/../b", "x");
        send(coordinator, "POST", "/v1/keyspaces/team/batch", "x".repeat(2 << 20));
        send(coordinator, "DELETE", "/v1/keyspaces/team", "");
        send(coordinator, "POST", "/v1/keyspaces/team/rows", "");

        assertThat(got)
                .extracting(Got::uri)
                .containsExactly("/v1/keyspaces/team/kv/a/../b", "/v1/keyspaces/team/batch");
    }

    @Test
    void aBatchPassesUpToItsLimit() throws Exception {
        int coordinator =
                coordinator(NO_TOKENS, store(request -> request.response().end("{\"status\":201}\n")));
        String largest = "x".repeat(KeysRoute.BATCH_BYTES_MAX);

        assertThat(send(coordinator, "POST", "/v1/batch", largest).body()).isEqualTo("{\"status\":201}\n");
        assertThat(got.take().body().length()).isEqualTo(KeysRoute.BATCH_BYTES_MAX);

        HttpResponse<String> refused = send(coordinator, "POST", "/v1/batch", largest + "x");
        assertThat(refused.statusCode()).isEqualTo(413);
        assertThat(refused.body()).contains("value_too_large", "Nothing was written");
        HttpRequest endless = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + coordinator + "/v1/batch"))
                .POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(new byte[10])))
                .build();
        HttpResponse<String> unknownLength = http.send(endless, BodyHandlers.ofString());
        assertThat(unknownLength.statusCode()).isEqualTo(400);
        assertThat(unknownLength.body()).contains("Content-Length", "Nothing was written");
        assertThat(got).isEmpty();
    }

    @Test
    void unreachableStoreIsSkipped() throws Exception {
        int away = freePort();
        int coordinator =
                coordinator(NO_TOKENS, away, store(request -> request.response().end("here")));

        assertThat(send(coordinator, "PUT", "/v1/kv/a", "x").body()).isEqualTo("here");
        assertThat(got.take().body()).isEqualTo(text("x"));
        HttpResponse<String> none = send(coordinator(NO_TOKENS, away), "PUT", "/v1/kv/a", "x");
        assertThat(none.statusCode()).isEqualTo(503);
        assertThat(none.body()).contains("no_leader", "Nothing was changed");
    }

    @Test
    void theOutcomeOfAWriteWhoseAnswerIsLostIsUnknown() throws Exception {
        int coordinator =
                coordinator(NO_TOKENS, store(request -> request.connection().close()));

        assertThat(send(coordinator, "PUT", "/v1/kv/a", "x").statusCode()).isEqualTo(504);
        assertThat(send(coordinator, "POST", "/v1/batch", "x").statusCode()).isEqualTo(504);
        assertThat(send(coordinator, "DELETE", "/v1/kv?prefix=a", "").statusCode())
                .isEqualTo(504);
        assertThat(send(coordinator, "GET", "/v1/kv/a", "").statusCode()).isEqualTo(503);
    }

    /** Starts a store that records each request and answers with this handler. Returns its port. */
    private int store(Handler<HttpServerRequest> answer) throws Exception {
        return await(vertx.createHttpServer()
                        .requestHandler(request -> request.body().onSuccess(body -> {
                            got.add(new Got(
                                    request.method().name(),
                                    request.uri(),
                                    request.getHeader("Authorization"),
                                    request.getHeader("If-Match"),
                                    request.getHeader("Origin"),
                                    body));
                            answer.handle(request);
                        }))
                        .listen(0, "127.0.0.1"))
                .actualPort();
    }

    /** Starts a coordinator that knows stores at these ports. Returns its own port. */
    private int coordinator(Access access, Integer... stores) throws Exception {
        Router router = Router.router(vertx);
        AccessFilter filter = access.filter(AccessRoute.RULES, Origins.of(Optional.empty()));
        router.route().order(AccessFilter.ORDER).handler(filter::handle);
        List<String> addresses =
                Stream.of(stores).map(port -> "127.0.0.1:" + port).toList();
        new KeysRoute(() -> addresses, vertx, access).register(router);
        router.route().handler(routing -> routing.response().end("another route"));
        return await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1"))
                .actualPort();
    }

    private HttpResponse<String> send(int port, String method, String path, String body, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return http.send(request.build(), BodyHandlers.ofString());
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    private static Buffer text(String text) {
        return Buffer.buffer(text);
    }

    private static String sha256(String text) throws Exception {
        return java.util.HexFormat.of()
                .formatHex(java.security.MessageDigest.getInstance("SHA-256")
                        .digest(text.getBytes(java.nio.charset.StandardCharsets.UTF_8)));
    }

    private static <T> T await(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }
}
