package dev.ashlar.store.api;

import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.ext.web.Router;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import dev.ashlar.access.load.Admission;
import dev.ashlar.access.load.ConnectionMemory;
import dev.ashlar.common.admission.ConcurrencyLimits;
import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Reservation;
import dev.ashlar.common.memory.Resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Slow bodies on a real socket. The budget never evicts, so no result depends on the speed of the machine. */
class BodyReaderTest {
    private static final int VALUE_BYTES = 1 << 20;
    private static final int FIRST_BYTES = 1_000;

    private final Budget budget =
            new Budget(new Budget.Sizes(8 << 20, 8 << 20, 8 << 20, 100), Duration.ofDays(1), check -> {});
    private final Vertx vertx = Vertx.vertx();
    private final byte[] value = new byte[VALUE_BYTES];
    private final List<Socket> clients = new ArrayList<>();
    private HttpServer server;
    private final CompletableFuture<Long> latencyNanos = new CompletableFuture<>();

    @BeforeEach
    void start() {
        new Random(1).nextBytes(value);
        BodyReader reader = new BodyReader(vertx, VALUE_BYTES);
        Router router = Router.router(vertx);
        router.route()
                .handler(
                        new Admission(
                                ConcurrencyLimits.fixed(budget),
                                budget,
                                (_, _) -> false,
                                "Peer",
                                _ -> OptionalInt.empty())::handle);
        router.route().handler(routing -> {
            ConnectionMemory memory = ConnectionMemory.of(routing.request());
            memory.atEnd(() -> latencyNanos.complete(memory.latencyNanos()));
            routing.next();
        });
        router.route()
                .handler(routing -> reader.read(
                        routing.request(),
                        body -> routing.response()
                                .setStatusCode(Arrays.equals(body, value) ? 200 : 500)
                                .end(),
                        refused -> routing.response().setStatusCode(429).end()));
        server = vertx.createHttpServer()
                .requestHandler(router)
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket client : clients) {
            client.close();
        }
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    @Test
    void slowBodiesHoldMemoryOnlyForWhatHasArrived() throws IOException {
        for (int i = 0; i < 5; i++) {
            beginSlowly();
        }

        for (Socket client : clients) {
            assertThat(finish(client, FIRST_BYTES)).isEqualTo("HTTP/1.1 200");
        }
        awaitReserved(0);
    }

    @Test
    void aSlowBodyWaitsWhileThePoolIsFull() throws IOException {
        Socket client = beginSlowly();
        int more = 40_000;

        try (Reservation others = budget.defaultAccount().empty(Resource.REQUEST_BYTES)) {
            others.resize(budget.capacity(Resource.REQUEST_BYTES));
            client.getOutputStream().write(value, FIRST_BYTES, more);
            await().atMost(Duration.ofMinutes(2)).until(() -> budget.waiting(Resource.REQUEST_BYTES) == 1);
        }

        assertThat(finish(client, FIRST_BYTES + more)).isEqualTo("HTTP/1.1 200");
        awaitReserved(0);
    }

    @Test
    void aChunkedBodyWaitsWhileThePoolIsFull() throws IOException {
        Socket client = new Socket("127.0.0.1", server.actualPort());
        clients.add(client);
        OutputStream out = client.getOutputStream();
        String head = "PUT / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n";

        try (Reservation others = budget.defaultAccount().empty(Resource.REQUEST_BYTES)) {
            others.resize(budget.capacity(Resource.REQUEST_BYTES));
            out.write((head + Integer.toHexString(VALUE_BYTES) + "\r\n").getBytes(StandardCharsets.US_ASCII));
            out.write(value, 0, FIRST_BYTES);
            await().atMost(Duration.ofMinutes(2)).until(() -> budget.waiting(Resource.REQUEST_BYTES) == 1);
        }
        out.write(value, FIRST_BYTES, VALUE_BYTES - FIRST_BYTES);
        out.write("\r\n0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

        assertThat(finish(client, VALUE_BYTES)).isEqualTo("HTTP/1.1 200");
        awaitReserved(0);
        assertThat(budget.reserved(Resource.SESSION_BYTES)).isZero();
    }

    /** Regression: slow uploads lowered the concurrency limit of their keyspace on an idle store. */
    @Test
    void theLatencyOfARequestBeginsWithTheEndOfItsBody() throws Exception {
        Socket client = beginSlowly();
        long resumedNanos = System.nanoTime();

        assertThat(finish(client, FIRST_BYTES)).isEqualTo("HTTP/1.1 200");

        assertThat(latencyNanos.get(2, TimeUnit.MINUTES)).isPositive().isLessThan(System.nanoTime() - resumedNanos);
    }

    @Test
    void anAbortedUploadHasNoLatency() throws Exception {
        beginSlowly().close();

        assertThat(latencyNanos.get(2, TimeUnit.MINUTES)).isZero();
    }

    private Socket beginSlowly() throws IOException {
        Socket client = new Socket("127.0.0.1", server.actualPort());
        clients.add(client);
        String head = "PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: " + VALUE_BYTES + "\r\n\r\n";
        client.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
        client.getOutputStream().write(value, 0, FIRST_BYTES);
        awaitReserved(2L * FIRST_BYTES * clients.size());
        return client;
    }

    private String finish(Socket client, int sent) throws IOException {
        client.getOutputStream().write(value, sent, VALUE_BYTES - sent);
        return new String(client.getInputStream().readNBytes("HTTP/1.1 200".length()), StandardCharsets.US_ASCII);
    }

    private void awaitReserved(long bytes) {
        await().atMost(Duration.ofMinutes(2)).until(() -> budget.reserved(Resource.REQUEST_BYTES) == bytes);
    }
}
