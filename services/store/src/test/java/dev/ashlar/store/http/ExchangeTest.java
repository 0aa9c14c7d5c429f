package dev.ashlar.store.http;

import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.common.Limits;

import static org.assertj.core.api.Assertions.assertThat;

class ExchangeTest {
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    /** A long poll, or the upload of a value, may have taken longer than that before. */
    @Test
    void theTimeToWaitForALeaderBeginsWhenTheRequestNeedsOne() throws Exception {
        long beganNanos = System.nanoTime();
        Exchange exchange = new Exchange(request(), vertx.getOrCreateContext(), "k", 0);
        CompletableFuture<Long> gaveUpNanos = new CompletableFuture<>();
        look(exchange, gaveUpNanos);
        long waitedMs = (gaveUpNanos.get(60, TimeUnit.SECONDS) - beganNanos) / 1_000_000;
        assertThat(waitedMs).isGreaterThanOrEqualTo(Limits.LEADER_WAIT_MS);
    }

    private static void look(Exchange exchange, CompletableFuture<Long> gaveUpNanos) {
        if (!exchange.waitsForLeader(() -> look(exchange, gaveUpNanos))) {
            gaveUpNanos.complete(System.nanoTime());
        }
    }

    private static HttpServerRequest request() {
        return (HttpServerRequest) Proxy.newProxyInstance(
                HttpServerRequest.class.getClassLoader(),
                new Class<?>[] {HttpServerRequest.class},
                (proxy, method, arguments) -> null);
    }
}
