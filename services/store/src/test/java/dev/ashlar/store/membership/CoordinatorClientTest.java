package dev.ashlar.store.membership;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.vertx.core.Vertx;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.ashlar.access.Access;
import dev.ashlar.access.answer.ProblemAnswer;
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

    @ParameterizedTest(name = "{0} {1}: {2}")
    @CsvSource({
        "200, {, true",
        "500, INTERNAL, true",
        "503, NO_LEADER, false",
        "404, NOT_FOUND, false",
        "503, proxy, true",
        "404, proxy, true"
    })
    void whetherACallWasDoneIsUncertainWithoutAReadableAnswer(int status, String body, boolean uncertain)
            throws Exception {
        CoordinatorClient client = client(status, body);

        assertThatThrownBy(() -> client.post("/", Map.of(), Map.class))
                .isInstanceOf(CoordinatorClient.UnreachableException.class);

        assertThat(client.isUncertain()).isEqualTo(uncertain);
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
    void anAnswerIsCertain() throws Exception {
        CoordinatorClient client = client(200, "{\"a\":1}");

        assertThat(client.post("/", Map.of(), Map.class)).hasSize(1);
        assertThat(client.isUncertain()).isFalse();
    }

    /** @param body the name of an {@link ErrorCode} for a problem, or else the body itself */
    private CoordinatorClient client(int status, String body) throws Exception {
        int port = vertx.createHttpServer()
                .requestHandler(request -> {
                    if (body.matches("[A-Z_]+")) {
                        ProblemAnswer.send(request, new ApiException(ErrorCode.valueOf(body), "refused"));
                    } else {
                        request.response().setStatusCode(status).end(body);
                    }
                })
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS)
                .actualPort();
        return new CoordinatorClient(
                vertx,
                new CoordinatorAddresses(vertx, "http://127.0.0.1:" + port),
                new ObjectMapper(),
                Access.of("off", Optional.empty(), Optional.empty(), "127.0.0.1"));
    }
}
