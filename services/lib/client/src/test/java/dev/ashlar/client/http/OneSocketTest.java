package dev.ashlar.client.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.client.error.AshlarException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class OneSocketTest {
    private final BlockingQueue<String> asked = new LinkedBlockingQueue<>();
    private ServerSocket server;
    private final CountDownLatch over = new CountDownLatch(1);
    private volatile String answer = "";
    private volatile boolean staysOpen;

    @BeforeEach
    void start() throws IOException {
        server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::serve);
    }

    @AfterEach
    void close() throws IOException {
        over.countDown();
        server.close();
    }

    @Test
    void sendsWhatServersNeedAndReadsTheAnswer() throws Exception {
        answer = "HTTP/1.1 100 Continue\r\n\r\n"
                + "HTTP/1.1 201 Created\r\n"
                + "ETag: \"7\"\r\n"
                + "Content-Length: 2\r\n\r\n"
                + "ok and more";

        Answer got = send(new Call("PUT", "/v1/kv/a?x=1", Map.of("X-A", "b"), Optional.of(new byte[] {'v'})));

        assertThat(got.status()).isEqualTo(201);
        assertThat(got.revision()).isEqualTo(7);
        assertThat(got.body()).isEqualTo("ok".getBytes(StandardCharsets.US_ASCII));
        assertThat(asked.take())
                .startsWith("PUT /v1/kv/a?x=1 HTTP/1.1\r\nHost: 127.0.0.1:" + server.getLocalPort() + "\r\n")
                .contains("\r\nContent-Length: 1\r\n", "\r\nAuthorization: Bearer t\r\n", "\r\nX-A: b\r\n")
                .endsWith("\r\n\r\nv");
    }

    @Test
    void chunksAreJoined() throws Exception {
        answer = "HTTP/1.1 200 OK\r\n"
                + "Transfer-Encoding: chunked\r\n\r\n"
                + "3\r\n"
                + "abc\r\n"
                + "A;x=y\r\n"
                + "0123456789\r\n"
                + "0\r\n"
                + "T: 1\r\n\r\n";

        assertThat(send(Call.get("/")).body()).isEqualTo("abc0123456789".getBytes(StandardCharsets.US_ASCII));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "\u0015\u0003\u0003",
                "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf",
                "HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n9\r\nhalf",
                "HTTP/1.1 200 OK\r\nno header\r\n\r\n",
                "HTTP/1.1 200 OK\r\n"
            })
    void anAnswerThatIsNotWholeIsABrokenConnection(String broken) {
        answer = broken;

        assertThatThrownBy(() -> send(Call.get("/"))).isInstanceOf(IOException.class);
    }

    @Test
    void differentLengthsAreAnErrorInBothTransports() {
        answer = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nContent-Length: 5\r\n\r\nwhole";

        assertThatThrownBy(() -> send(Call.get("/"))).hasMessageContaining("different Content-Lengths");
        try (Transport pooled = new Transport.Pooled(connection().newHttp(), connection())) {
            assertThatThrownBy(() -> pooled.send(uri(), Call.get("/"), Duration.ofSeconds(30)))
                    .isInstanceOf(IOException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Transfer-Encoding: chunked\r\n\r\n4\r\nhalf\r\n"})
    void aResponseThatBreaksOffIsNoHintAtTls(String rest) {
        answer = "HTTP/1.1 200 OK\r\n" + rest;

        assertThatThrownBy(() -> send(Call.get("/")))
                .isInstanceOfSatisfying(IOException.class, broken -> assertThat(Failures.reason(broken))
                        .isEqualTo("the connection ended in the middle of the response"));
    }

    @Test
    void aServerThatHangsIsLeftInTime() {
        answer = "hang";

        assertThatThrownBy(() -> new OneSocket(connection()).send(uri(), Call.get("/"), Duration.ofMillis(100)))
                .isInstanceOf(HttpTimeoutException.class);
    }

    @Test
    void aServerThatDoesNotReadIsLeftInTime() {
        answer = "hang";

        assertThatThrownBy(() -> new OneSocket(connection()).send(uri(), longer(), Duration.ofMillis(300)))
                .isInstanceOf(HttpTimeoutException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAnswerCountsBeforeTheRequestIsOut(boolean closes) throws Exception {
        answer = "HTTP/1.1 401 Unauthorized\r\nContent-Length: 2\r\n\r\nno";
        staysOpen = !closes;

        assertThat(send(longer()).status()).isEqualTo(401);
    }

    /** Regression: the alerts of TLS reached a server that had closed, which ended {@code kubectl port-forward}. */
    @Test
    void nothingIsSentAfterARequestOverTls(@TempDir Path directory) throws Exception {
        SSLContext tls = selfSigned(directory.resolve("keys.p12"));
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            FutureTask<Integer> nextByte = new FutureTask<>(() -> {
                try (Socket plain = listener.accept()) {
                    Socket secured = tls.getSocketFactory().createSocket(plain, null, false);
                    assertThat(secured.getInputStream().read(new byte[4096])).isPositive();
                    secured.getOutputStream()
                            .write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
                    return plain.getInputStream().read();
                }
            });
            Thread.ofVirtual().start(nextByte);
            URI uri = URI.create("https://127.0.0.1:" + listener.getLocalPort());
            Duration limit = Duration.ofSeconds(60);

            Answer response = new OneSocket(new Connection(List.of(uri), Optional.empty(), Optional.of(tls), limit))
                    .send(uri, Call.get("/"), limit);

            assertThat(response.status()).isEqualTo(200);
            assertThat(nextByte.get()).isEqualTo(-1);
        }
    }

    /** A context that has a new certificate for 127.0.0.1, and trusts it. */
    private static SSLContext selfSigned(Path file) throws Exception {
        String password = "password";
        List<String> command = new ArrayList<>(
                List.of(System.getProperty("java.home") + "/bin/keytool", "-keystore", file.toString()));
        String options = "-genkeypair -keyalg EC -dname CN=test -ext san=ip:127.0.0.1 -storepass " + password;
        command.addAll(List.of(options.split(" ")));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        KeyStore store = KeyStore.getInstance(file.toFile(), password.toCharArray());
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, password.toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    /** More than the buffers of both ends hold. */
    private static Call longer() {
        return new Call("POST", "/", Map.of(), Optional.of(new byte[32 << 20]));
    }

    @Test
    void aHeaderCannotSmuggleAnother() {
        Call call = new Call("PUT", "/", Map.of("Content-Type", "a\r\nX: y"), Optional.of(new byte[0]));

        assertThatThrownBy(() -> send(call)).isInstanceOf(AshlarException.class).hasMessageContaining("Content-Type");
        assertThat(asked).isEmpty();
    }

    private Answer send(Call call) throws IOException {
        return new OneSocket(connection()).send(uri(), call, Duration.ofSeconds(30));
    }

    private Connection connection() {
        return new Connection(List.of(uri()), Optional.of("t"), Optional.empty(), Duration.ofSeconds(30));
    }

    private URI uri() {
        return URI.create("http://127.0.0.1:" + server.getLocalPort());
    }

    private void serve() {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                InputStream in = socket.getInputStream();
                StringBuilder request = new StringBuilder();
                while (!request.toString().contains("\r\n\r\n")
                        || (request.toString().startsWith("PUT")
                                && !request.toString().endsWith("v"))) {
                    request.append((char) in.read());
                }
                asked.add(request.toString());
                if (answer.equals("hang")) {
                    over.await();
                }
                socket.getOutputStream().write(answer.getBytes(StandardCharsets.ISO_8859_1));
                if (staysOpen) {
                    over.await();
                }
            } catch (IOException gone) {
                // The next one.
            } catch (InterruptedException ending) {
                return;
            }
        }
    }
}
