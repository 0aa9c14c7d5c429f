package dev.ashlar.store.backup;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ResponseStreamTest {
    private final Vertx vertx = Vertx.vertx();

    @AfterEach
    void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @Test
    void everyChunkPassesTheRateLimit() throws IOException {
        List<Long> paced = new CopyOnWriteArrayList<>();
        HttpServer server = vertx.createHttpServer()
                .requestHandler(request -> {
                    ResponseStream out = new ResponseStream(
                            request.response().setChunked(true), vertx.getOrCreateContext(), paced::add, 60_000);
                    vertx.executeBlocking(() -> {
                        for (int i = 0; i < 5; i++) {
                            out.write(new byte[40_000]);
                        }
                        out.finish();
                        return null;
                    });
                })
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .join();

        try (InputStream body =
                URI.create("http://127.0.0.1:" + server.actualPort()).toURL().openStream()) {
            assertThat(body.readAllBytes()).hasSize(200_000);
        }

        assertThat(paced).containsExactly(65_536L, 65_536L, 65_536L, 3_392L);
    }
}
