package dev.ashlar.etcd.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import dev.ashlar.common.memory.Budget;
import dev.ashlar.common.memory.Resource;

import static org.assertj.core.api.Assertions.assertThat;

/** Requests of HTTP/1.1 over sockets. The path of a request is the length of its answer. */
@Timeout(120)
class Http1ExchangeTest {
    private static final int POOL_BYTES = 32 << 20;
    /** Sizes of which one fits its pool, and two do not. Both are more than the buffers of a socket take. */
    private static final int BODY_BYTES = POOL_BYTES / 2;

    private static final int ANSWER_BYTES = POOL_BYTES * 3 / 4;

    private final Budget budget = new Budget(
            new Budget.Sizes(POOL_BYTES, POOL_BYTES * 3 / 2, POOL_BYTES, 100),
            Duration.ofSeconds(1),
            CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS));
    private final Vertx vertx = Vertx.vertx();
    private final List<Socket> sockets = new ArrayList<>();
    private int port;

    @BeforeEach
    void open() throws IOException {
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        new HttpPort(new HttpServerOptions().setHost("127.0.0.1").setPort(port), budget, this::serve)
                .open(vertx)
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    private void serve(Exchange exchange) {
        int length = Integer.parseInt(exchange.path().substring(1));
        exchange.charge(budget.account(1), () -> exchange.answer(429, "text/plain", new byte[0]));
        exchange.read(BODY_BYTES, body -> exchange.answer(200, "text/plain", new byte[length]), () -> {});
    }

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    private Socket post(int answerBytes, int bodyBytes, String moreHeaders) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        socket.setSoTimeout(60_000);
        String head = "POST /" + answerBytes + " HTTP/1.1\r\nHost: team\r\nContent-Length: " + bodyBytes + "\r\n";
        socket.getOutputStream().write((head + moreHeaders + "\r\n").getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static String status(Socket socket) throws IOException {
        return new String(socket.getInputStream().readNBytes("HTTP/1.1 200".length()), StandardCharsets.US_ASCII);
    }

    @Test
    void aClientThatAsksIsInvitedToSendItsBody() throws IOException {
        assertThat(status(post(1, 1, "Expect: 100-continue\r\n"))).isEqualTo("HTTP/1.1 100");
    }

    @Test
    void aBodyWithoutRoomToWaitIsRefused() throws IOException {
        budget.account(1).empty(Resource.SESSION_BYTES).resize(POOL_BYTES);
        budget.account(1).empty(Resource.REQUEST_BYTES).resize(2 * POOL_BYTES);

        Socket socket = post(1, 1, "");
        socket.getOutputStream().write(0);

        assertThat(status(socket)).isEqualTo("HTTP/1.1 429");
    }

    @Test
    void aClientThatStopsSendingIsEvictedWhenOthersNeedTheRoom() throws IOException {
        Socket stalled = post(1, BODY_BYTES, "");
        stalled.getOutputStream().write(0);
        while (budget.reserved(Resource.REQUEST_BYTES) == 0) {
            Thread.onSpinWait();
        }

        budget.account(2).empty(Resource.REQUEST_BYTES).resize(2 * POOL_BYTES);

        assertThat(isClosed(stalled)).isTrue();
    }

    private static boolean isClosed(Socket socket) throws IOException {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketException reset) {
            return true;
        }
    }

    @Test
    void aClientThatStopsReadingIsEvictedWhenOthersNeedTheRoom() throws IOException {
        Socket stalled = post(ANSWER_BYTES, 0, "");
        assertThat(status(stalled)).isEqualTo("HTTP/1.1 200");
        while (budget.reserved(Resource.RESPONSE_BYTES) < POOL_BYTES / 4) {
            Thread.onSpinWait();
        }

        budget.account(2).reserve(Resource.RESPONSE_BYTES, POOL_BYTES, 60_000).join();

        assertThat(stalled.getInputStream().readNBytes(ANSWER_BYTES).length).isLessThan(ANSWER_BYTES);
    }

    @Test
    void requestsThatHaveEndedHoldNothing() throws IOException {
        Socket first = post(ANSWER_BYTES, BODY_BYTES, "");
        complete(first);
        complete(post(ANSWER_BYTES, BODY_BYTES, ""));

        first.getOutputStream().write("GET /1 HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

        assertThat(status(first)).isEqualTo("HTTP/1.1 200");
        assertThat(budget.reserved(Resource.REQUEST_BYTES)).isZero();
        while (budget.reserved(Resource.RESPONSE_BYTES) > 0) {
            Thread.onSpinWait();
        }
    }

    /** Sends the body, and reads the answer to its end. */
    private static void complete(Socket socket) throws IOException {
        socket.getOutputStream().write(new byte[BODY_BYTES]);
        InputStream in = socket.getInputStream();
        while (in.read() > 0) {
            // The head has no zero, and the body has nothing else.
        }
        in.skipNBytes(ANSWER_BYTES - 1);
    }
}
