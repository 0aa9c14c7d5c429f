package dev.ashlar.store;

import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;

import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import dev.ashlar.store.api.RouteSupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Lists that are longer than what a connection takes at once. */
@QuarkusTest
@QuarkusTestResource(OneStoreCluster.class)
class ScanContractTest extends Contract {
    /** Together more than the buffers of a connection hold, and a page of them less. */
    private static final int KEYS = 14_000;

    private static final int VALUE_BYTES = 1 << 10;
    private static final Pattern KEY = Pattern.compile("\"key\":\"([^\"]+)\"");

    /** Keeps the response to a request that asks for it: it knows whether the client lags behind. */
    @Singleton
    static class Responses {
        private static final String KEPT = "Test-Keep-Response";
        private static final AtomicReference<Optional<HttpServerResponse>> LAST =
                new AtomicReference<>(Optional.empty());

        void register(@Observes Router router) {
            router.route("/v1/kv").order(RouteSupport.ORDER - 1).handler(routing -> {
                if (routing.request().headers().contains(KEPT)) {
                    LAST.set(Optional.of(routing.response()));
                }
                routing.next();
            });
        }

        static boolean clientLags() {
            return LAST.get().filter(HttpServerResponse::writeQueueFull).isPresent();
        }
    }

    /**
     * Regression: each lag of a client began a second chain of pages: keys came twice, until the store ran out of
     * memory.
     */
    @Test
    @Tag("slow")
    void aStreamGivesEveryKeyOnceInOrderToAClientThatLagsAndCatchesUp() throws Exception {
        List<String> expected = fill("lag/");
        try (Socket socket = new Socket(base.getHost(), base.getPort())) {
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write(("GET /v1/kv?prefix=lag/ HTTP/1.1\r\nHost: x\r\nConnection: close\r\n" + Responses.KEPT
                                    + ": yes\r\nAccept: application/x-ndjson\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            await().atMost(Duration.ofSeconds(30)).until(Responses::clientLags);
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            List<String> keys =
                    KEY.matcher(body(answer)).results().map(key -> key.group(1)).toList();
            assertThat(keys).isEqualTo(expected);
        }
    }

    /** The body of a chunked answer: a chunk may end within a key. Fails without a last chunk. */
    private static String body(String answer) {
        StringBuilder body = new StringBuilder();
        int at = answer.indexOf("\r\n\r\n") + 4;
        while (true) {
            int line = answer.indexOf("\r\n", at);
            assertThat(line)
                    .as("the size of a chunk at %d of %d", at, answer.length())
                    .isPositive();
            int size = Integer.parseInt(answer, at, line, 16);
            if (size == 0) {
                return body.toString();
            }
            body.append(answer, line + 2, line + 2 + size);
            at = line + 2 + size + 2;
        }
    }

    /** Writes keys below a prefix; gives them in their order. */
    private List<String> fill(String prefix) throws Exception {
        List<String> keys = new ArrayList<>();
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < KEYS; i++) {
            String key = prefix + "%05d".formatted(i);
            keys.add(key);
            lines.append("{\"op\":\"put\",\"key\":\"")
                    .append(key)
                    .append("\",\"text\":\"")
                    .append("v".repeat(VALUE_BYTES))
                    .append("\"}\n");
        }
        assertThat(post("/v1/batch", lines.toString(), "Content-Type", "application/x-ndjson")
                        .body()
                        .lines())
                .hasSize(KEYS)
                .allMatch(answer -> answer.contains("\"status\":20"));
        return keys;
    }
}
