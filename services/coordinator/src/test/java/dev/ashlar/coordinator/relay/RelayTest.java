package dev.ashlar.coordinator.relay;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.access.Access;
import dev.ashlar.access.HttpAnswer;
import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.common.cluster.ClusterHeader;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Whole responses and broken streams. {@code KeysRouteTest} has streamed requests. */
class RelayTest {
    private static final long WAIT_MS = 60_000;

    private final Vertx vertx = Vertx.vertx();
    private final Relay relay = new Relay(
            "peer", vertx, Access.of("off", Optional.empty(), Optional.empty(), "127.0.0.1"), new HttpClientOptions());

    @AfterEach
    void close() throws Exception {
        await(vertx.close());
    }

    @Test
    void theFirstPeerThatCanBeReachedGetsTheRequest() throws Exception {
        String echo = serve(request -> request.body().onSuccess(body -> request.response()
                .setStatusCode(409)
                .putHeader("Ashlar-Served-By", "peer")
                .end(request.uri() + " " + request.getHeader("From") + " " + body)));

        HttpAnswer response = exchange(HttpMethod.POST, unused(), echo);

        assertThat(response.status()).isEqualTo(409);
        assertThat(response.body().toString()).isEqualTo("/call?a=1 me body");
    }

    @Test
    void withoutAPeerNothingIsChanged() {
        assertThatThrownBy(() -> exchange(HttpMethod.POST, unused()))
                .cause()
                .hasMessageContaining("Nothing was changed")
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NO_LEADER));
    }

    @Test
    void aWriteWhoseResponseIsLostIsNotSentAgain() throws Exception {
        AtomicInteger received = new AtomicInteger();
        String rude = serve(request -> {
            received.incrementAndGet();
            request.connection().close();
        });

        assertThatThrownBy(() -> exchange(HttpMethod.POST, rude, rude))
                .cause()
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TIMEOUT));
        assertThat(received).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"text/plain", ProblemAnswer.MEDIA_TYPE})
    void theErrorOfAProxyCountsAsALostResponse(String type) throws Exception {
        String proxy = serve(request -> request.response()
                .setStatusCode(404)
                .putHeader("Content-Type", type)
                .end("{}"));

        assertThatThrownBy(() -> exchange(HttpMethod.POST, proxy))
                .cause()
                .isInstanceOfSatisfying(
                        ApiException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TIMEOUT));
        assertThat(download(proxy)).contains("no_leader");
    }

    @Test
    void theRefusalOfAPeerIsPassedOn() throws Exception {
        String peer = serve(request -> ProblemAnswer.send(request, new ApiException(ErrorCode.CONFLICT, "busy")));

        assertThat(exchange(HttpMethod.POST, peer).status()).isEqualTo(409);
        assertThat(download(peer)).isEqualTo(ProblemAnswer.body(ErrorCode.CONFLICT, "busy"));
    }

    @Test
    void aProcessOfAnotherClusterCountsAsUnreachable() throws Exception {
        String foreign = serveOtherCluster();
        String own = serve(
                request -> request.body().onSuccess(body -> request.response().end("own " + body)));

        assertThat(exchange(HttpMethod.POST, foreign, own).body()).hasToString("own body");
        assertThat(download(foreign, own)).isEqualTo("own ");
        assertThat(stream(HttpMethod.DELETE, "", foreign, own)).isEqualTo("own ");
        assertThat(download(foreign)).contains("no_leader", foreign, "another cluster", "Nothing was changed");
    }

    @Test
    void aBodyThatWasStreamedToAnotherClusterIsNotSentAgain() throws Exception {
        String own = serve(request -> request.response().end("own"));

        assertThat(stream(HttpMethod.PUT, "value", serveOtherCluster(), own))
                .contains("no_leader", "another cluster", "Nothing was changed");
    }

    @Test
    void aStreamThatBreaksOffDoesNotLookComplete() throws Exception {
        String whole = serve(request -> request.response().setChunked(true).end("all"));
        String broken = serve(
                request -> request.response().setChunked(true).write("half").onComplete(written -> request.connection()
                        .close()));

        assertThat(download(whole)).isEqualTo("all");
        assertThatThrownBy(() -> download(broken)).isInstanceOf(IOException.class);
    }

    private String serveOtherCluster() throws Exception {
        return serve(request -> request.response()
                .setStatusCode(503)
                .putHeader(ClusterHeader.NAME, ClusterHeader.OTHER)
                .end("foreign"));
    }

    private String download(String... peers) throws Exception {
        return stream(HttpMethod.GET, "", peers);
    }

    private String stream(HttpMethod method, String body, String... peers) throws Exception {
        String front = serve(client -> relay.stream(
                client,
                new Relay.Request(List.of(peers), method, "/", headers -> {}),
                !body.isEmpty(),
                (from, to) -> {}));
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return http.send(
                            HttpRequest.newBuilder(URI.create("http://" + front))
                                    .method(method.name(), BodyPublishers.ofString(body))
                                    .build(),
                            BodyHandlers.ofString())
                    .body();
        }
    }

    private HttpAnswer exchange(HttpMethod method, String... addresses) throws Exception {
        Relay.Request request =
                new Relay.Request(List.of(addresses), method, "/call?a=1", headers -> headers.set("From", "me"));
        return await(Future.future(done -> vertx.runOnContext(
                loop -> relay.exchange(request, Buffer.buffer("body"), WAIT_MS).onComplete(done))));
    }

    private String serve(Handler<HttpServerRequest> handler) throws Exception {
        return "127.0.0.1:"
                + await(vertx.createHttpServer().requestHandler(handler).listen(0, "127.0.0.1"))
                        .actualPort();
    }

    private static String unused() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }

    private static <T> T await(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(WAIT_MS, TimeUnit.MILLISECONDS);
    }
}
