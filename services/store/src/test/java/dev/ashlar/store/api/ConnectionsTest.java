package dev.ashlar.store.api;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.netty.channel.Channel;
import io.netty.handler.timeout.IdleStateEvent;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ConnectionsTest {
    @Test
    void theIdleTimeoutIsSuspendedOnlyUntilTheResponseEnds() throws IOException {
        Vertx vertx = Vertx.vertx();
        CompletableFuture<List<Boolean>> wasOpen = new CompletableFuture<>();
        int port = vertx.createHttpServer(new HttpServerOptions().setHttp2ClearTextEnabled(false))
                .requestHandler(request -> {
                    Connections.keepOpenUntilEnd(request);
                    boolean during = survivesIdleTimeout(request);
                    request.response().end();
                    wasOpen.complete(List.of(during, survivesIdleTimeout(request)));
                })
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .actualPort();

        try (Socket client = new Socket("127.0.0.1", port)) {
            client.getOutputStream().write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

            assertThat(wasOpen).succeedsWithin(Duration.ofMinutes(2)).isEqualTo(List.of(true, false));
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
    }

    private static boolean survivesIdleTimeout(HttpServerRequest request) {
        Channel channel = ((ConnectionBase) request.connection()).channel();
        channel.pipeline().fireUserEventTriggered(IdleStateEvent.ALL_IDLE_STATE_EVENT);
        return channel.isOpen();
    }
}
