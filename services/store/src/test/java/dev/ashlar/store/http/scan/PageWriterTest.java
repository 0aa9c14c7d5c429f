package dev.ashlar.store.http.scan;

import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** A page to a client that takes it, and to one that does not. */
class PageWriterTest {
    private static final int PAGE_BYTES = 32 << 20;

    private final Vertx vertx = Vertx.vertx();
    private final AtomicInteger taken = new AtomicInteger();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    @AfterEach
    void close() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    /** A client that has asked for a page, and read nothing. */
    private Socket client(long stalledMs) throws Exception {
        HttpServer server = vertx.createHttpServer()
                .requestHandler(request -> {
                    request.response().setChunked(true).closeHandler(gone -> closed.complete(null));
                    new PageWriter(vertx, request, stalledMs).write(page(), () -> {
                        taken.incrementAndGet();
                        request.response().end();
                    });
                })
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);
        Socket client = new Socket("127.0.0.1", server.actualPort());
        client.setSoTimeout(30_000);
        client.getOutputStream()
                .write("GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        return client;
    }

    private static PageText page() {
        PageText page = new PageText();
        page.value(new byte[PAGE_BYTES]);
        return page.end();
    }

    /**
     * Regression: the connection of a client that took nothing stayed open, with its unsent data in memory, for up to
     * five minutes.
     */
    @Test
    void whoTakesNothingLosesTheConnection() throws Exception {
        try (Socket client = client(100)) {
            closed.get(30, TimeUnit.SECONDS);
            assertThat(client.isClosed()).isFalse();
            assertThat(taken).hasValue(0);
        }
    }

    @Test
    void whoTakesAllIsWaitedForAndThePageCountsOnce() throws Exception {
        try (Socket client = client(TimeUnit.HOURS.toMillis(1))) {
            assertThat(client.getInputStream().readAllBytes()).hasSizeGreaterThan(PAGE_BYTES);
            assertThat(taken).hasValue(1);
        }
    }
}
