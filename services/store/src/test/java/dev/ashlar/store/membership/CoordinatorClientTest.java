package dev.ashlar.store.membership;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.access.Access;
import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.access.peer.Discovery;
import dev.ashlar.common.cluster.ClusterHeader;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The client against a mock coordinator. */
class CoordinatorClientTest {
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource({"200, {", "500, INTERNAL", "503, NO_LEADER", "404, NOT_FOUND", "503, proxy", "404, proxy"})
    void aCallWithoutAReadableResponseFails(int status, String body) throws Exception {
        CoordinatorClient client = client(status, body);

        assertThatThrownBy(() -> client.post("/", Map.of(), Map.class))
                .isInstanceOf(CoordinatorClient.UnreachableException.class);
    }

    /** A unanimous refusal permits a stop. */
    @ParameterizedTest
    @CsvSource({"NOT_FOUND, true", "proxy, false"})
    void onlyACoordinatorCanRefuse(String body, boolean isRefused) throws Exception {
        CoordinatorClient client = client(404, body);

        assertThatThrownBy(() -> client.post("/", Map.of(), Map.class))
                .isInstanceOfSatisfying(CoordinatorClient.UnreachableException.class, failed -> {
                    assertThat(failed.isUnanimous()).isEqualTo(isRefused);
                    assertThat(failed.isUnavailable()).isEqualTo(!isRefused);
                });
    }

    @Test
    void aResponseIsParsed() throws Exception {
        CoordinatorClient client = client(200, "{\"a\":1}");

        assertThat(client.post("/", Map.of(), Map.class)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void oneCoordinatorOfAnotherClusterIsMerelyUnavailable(boolean areAllForeign) throws Exception {
        Handler<HttpServerRequest> foreign = request -> request.response()
                .setStatusCode(503)
                .putHeader(ClusterHeader.NAME, ClusterHeader.OTHER)
                .end();
        CoordinatorClient client =
                client(serve(foreign) + "," + serve(areAllForeign ? foreign : respond(503, "NO_LEADER")));

        assertThatThrownBy(() -> client.post("/", Map.of(), Map.class))
                .hasMessageContaining("belongs to another cluster")
                .isInstanceOfSatisfying(CoordinatorClient.UnreachableException.class, failed -> {
                    assertThat(failed.isOtherCluster()).isEqualTo(areAllForeign);
                    assertThat(failed.isUnavailable()).isTrue();
                    assertThat(failed.isUnanimous()).isFalse();
                });
    }

    /** @param body the name of an {@link ErrorCode} for a problem, or else the body itself */
    private static Handler<HttpServerRequest> respond(int status, String body) {
        return body.matches("[A-Z_]+")
                ? request -> ProblemAnswer.send(request, new ApiException(ErrorCode.valueOf(body), "refused"))
                : request -> request.response().setStatusCode(status).end(body);
    }

    private String serve(Handler<HttpServerRequest> handler) throws Exception {
        return "http://127.0.0.1:"
                + vertx.createHttpServer()
                        .requestHandler(handler)
                        .listen(0, "127.0.0.1")
                        .toCompletionStage()
                        .toCompletableFuture()
                        .get(30, TimeUnit.SECONDS)
                        .actualPort();
    }

    private CoordinatorClient client(int status, String body) throws Exception {
        return client(serve(respond(status, body)));
    }

    private CoordinatorClient client(String urls) {
        return new CoordinatorClient(
                vertx,
                new Discovery(vertx, urls, 0),
                new ObjectMapper(),
                Access.of("off", Optional.empty(), Optional.empty(), "127.0.0.1"));
    }
}
