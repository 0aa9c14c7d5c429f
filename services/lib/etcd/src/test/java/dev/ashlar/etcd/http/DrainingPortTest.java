package dev.ashlar.etcd.http;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

import io.netty.handler.codec.http2.Http2FrameTypes;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.PfxOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import dev.ashlar.common.memory.Budget;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

/** New TLS connections to a store that is stopping, as a Service makes them when all its pods are terminating. */
@Timeout(120)
class DrainingPortTest {
    private static final String PASSWORD = "secret";
    private static final int FRAME_HEADER_BYTES = 9;

    private static Path keys;
    private static SSLContext tls;

    private final Vertx vertx = Vertx.vertx();
    private final AtomicInteger served = new AtomicInteger();
    private final AtomicInteger arrived = new AtomicInteger();
    private HttpPort server;
    private int port;

    @BeforeAll
    static void makeCertificate(@TempDir Path directory) throws Exception {
        keys = directory.resolve("keys.p12");
        String keytool =
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        Process process = new ProcessBuilder(
                        keytool,
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=store",
                        "-ext",
                        "san=ip:127.0.0.1",
                        "-storepass",
                        PASSWORD,
                        "-keystore",
                        keys.toString())
                .start();
        assertThat(process.waitFor()).isZero();
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(KeyStore.getInstance(keys.toFile(), PASSWORD.toCharArray()));
        tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
    }

    @BeforeEach
    void open() throws IOException {
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        HttpServerOptions options = new HttpServerOptions()
                .setHost("127.0.0.1")
                .setPort(port)
                .setSsl(true)
                .setSslEngineOptions(new JdkSSLEngineOptions().setUseWorkerThread(true))
                .setKeyCertOptions(new PfxOptions().setPath(keys.toString()).setPassword(PASSWORD));
        server = new HttpPort(options, Budget.ofHeap(), exchange -> {
            served.incrementAndGet();
            exchange.read(100, body -> exchange.answer(200, "text/plain", body), () -> {});
        });
        server.open(vertx).toCompletionStage().toCompletableFuture().join();
    }

    @AfterEach
    void close() {
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    /** Posts on a new connection. Like curl, the client offers both protocols and prefers HTTP/2. */
    private HttpResponse<String> post(String contentType) throws Exception {
        try (HttpClient client = HttpClient.newBuilder().sslContext(tls).build()) {
            return client.send(
                    HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + "/v3/kv/put"))
                            .header("Content-Type", contentType)
                            .POST(HttpRequest.BodyPublishers.ofString("{}"))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    @Test
    void aPortThatIsNotDrainingPrefersHttp2() throws Exception {
        assertThat(post("application/json").version()).isEqualTo(HttpClient.Version.HTTP_2);
    }

    @Test
    void aClientOfTheJsonGatewayIsServedAndToldToReconnect() throws Exception {
        server.drain(arrived::incrementAndGet);

        HttpResponse<String> response = post("application/json");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).isEqualTo("{}");
        assertThat(response.headers().firstValue("Connection")).hasValue("close");
        assertThat(arrived).as("the request delays the store's exit").hasValue(1);
    }

    @Test
    void aClientWithoutAlpnIsServed() throws Exception {
        server.drain(arrived::incrementAndGet);

        try (Socket socket = tls.getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.getOutputStream().write("GET /health HTTP/1.0\r\n\r\n".getBytes(US_ASCII));

            assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
                    .startsWith("HTTP/1.0 200");
        }
    }

    @Test
    void aGrpcClientThatAcceptsHttp1IsToldThatTheStoreIsUnavailable() throws Exception {
        server.drain(arrived::incrementAndGet);

        assertThat(post("application/grpc").statusCode()).isEqualTo(503);
        assertThat(served).hasValue(0);
        assertThat(arrived).hasValue(0);
    }

    @Test
    void aClientThatOffersOnlyHttp2IsSentAway() throws Exception {
        server.drain(arrived::incrementAndGet);

        try (SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket("127.0.0.1", port)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));

            assertThat(socket.getApplicationProtocol()).isEqualTo("h2");
            assertThat(typeOfLastFrame(socket.getInputStream().readAllBytes())).isEqualTo(Http2FrameTypes.GO_AWAY);
        }
    }

    /** The frames must be shorter than 128 bytes. */
    private static byte typeOfLastFrame(byte[] frames) {
        int last = 0;
        for (int at = 0; at < frames.length; at += FRAME_HEADER_BYTES + frames[at + 2]) {
            last = at;
        }
        return frames[last + 3];
    }
}
