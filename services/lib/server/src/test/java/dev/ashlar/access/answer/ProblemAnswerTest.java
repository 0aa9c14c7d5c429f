package dev.ashlar.access.answer;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

import static org.assertj.core.api.Assertions.assertThat;

/** A server that refuses everything with the code in the path, asked by an {@code EventSource} and by others. */
class ProblemAnswerTest {
    /** What browsers send for an {@code EventSource}, and for nothing else. */
    private static final Map<String, String> EVENT_SOURCE =
            Map.of("User-Agent", "Mozilla/5.0 (X11)", "Accept", "text/event-stream", "Cache-Control", "no-cache");

    private final Vertx vertx = Vertx.vertx();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private HttpServer server;

    @BeforeEach
    void start() {
        server = join(vertx.createHttpServer()
                .requestHandler(request -> ProblemAnswer.send(
                        request,
                        new ApiException(ErrorCode.valueOf(request.path().substring(1)), "not\nnow", 2_000)))
                .listen(0, "127.0.0.1"));
    }

    @AfterEach
    void stop() {
        http.close();
        join(vertx.close());
    }

    @Test
    void theBodyKeepsItsReleasedFieldsAndEscapes() {
        String unescaped = "/é😀" + (char) 0x7f + (char) 0x2028;

        String body = ProblemAnswer.body(ErrorCode.NOT_FOUND, "\"\\\b\f\n\t" + (char) 0x1b + unescaped);

        assertThat(body)
                .isEqualTo("{\"type\":\"https://ashlar.dev/problems/not_found\",\"title\":\""
                        + ErrorCode.NOT_FOUND.title() + "\",\"status\":404,\"detail\":\"\\\"\\\\\\b\\f\\n\\t\\u001B"
                        + unescaped + "\",\"code\":\"not_found\"}\n");
    }

    /** Regression: an EventSource never connects again after a status other than 200. */
    @ParameterizedTest
    @EnumSource(
            value = ErrorCode.class,
            names = {"NO_LEADER", "DRAINING", "TOO_MANY_REQUESTS"})
    void anEventSourceIsToldWhenToComeAgain(ErrorCode code) throws Exception {
        HttpResponse<String> answer = ask(code, EVENT_SOURCE);

        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.headers().firstValue("Content-Type")).hasValue("text/event-stream");
        assertThat(answer.body()).isEqualTo("retry: 2000\n: " + code.code() + ": not now\n\n");
    }

    @Test
    void anEventSourceDoesNotRepeatWhatWillNeverBeServed() throws Exception {
        assertThat(ask(ErrorCode.COMPACTED, EVENT_SOURCE).statusCode()).isEqualTo(410);
    }

    @ParameterizedTest
    @ValueSource(strings = {"User-Agent", "Accept", "Cache-Control"})
    void everybodyElseGetsTheStatus(String without) throws Exception {
        Map<String, String> headers = new TreeMap<>(EVENT_SOURCE);
        headers.remove(without);

        HttpResponse<String> answer = ask(ErrorCode.NO_LEADER, headers);

        assertThat(answer.statusCode()).isEqualTo(503);
        assertThat(answer.headers().firstValue("Retry-After")).hasValue("2");
    }

    private HttpResponse<String> ask(ErrorCode code, Map<String, String> headers) throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.actualPort() + "/" + code.name()));
        headers.forEach(request::header);
        return http.send(request.build(), BodyHandlers.ofString());
    }

    private static <T> T join(Future<T> future) {
        return future.toCompletionStage()
                .toCompletableFuture()
                .orTimeout(30, TimeUnit.SECONDS)
                .join();
    }
}
