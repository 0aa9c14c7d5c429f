package dev.ashlar.client.http;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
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
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManagerFactory;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.ashlar.client.error.AshlarException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

class TransportTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    private final BlockingQueue<String> asked = new LinkedBlockingQueue<>();
    private ServerSocket server;
    private final CountDownLatch over = new CountDownLatch(1);
    private volatile String answer = "";
    private volatile boolean staysOpen;
    private volatile boolean discardsBody;
    /** Requests of each connection that get a success, before one gets {@link #answer}. */
    private volatile int keptAlive;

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
                .startsWith("PUT /v1/kv/a?x=1 HTTP/1.1\r\n")
                .contains("\r\nHost: 127.0.0.1:" + server.getLocalPort() + "\r\n")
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
                + "0\r\n\r\n";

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
                "HTTP/1.1 200 OK\r\nbad name: x\r\n\r\n",
                "HTTP/1.1 200 OK\r\n"
            })
    void anAnswerThatIsNotWholeIsABrokenConnection(String broken) {
        answer = broken;

        assertThatThrownBy(() -> send(Call.get("/"))).isInstanceOf(IOException.class);
    }

    @Test
    void differentLengthsAreAnError() {
        answer = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nContent-Length: 5\r\n\r\nwhole";

        assertThatThrownBy(() -> send(Call.get("/"))).hasMessageContaining("different Content-Lengths");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Transfer-Encoding: chunked\r\n\r\n4\r\nhalf\r\n"})
    void aResponseThatBreaksOffIsNoHintAtTls(String rest) {
        answer = "HTTP/1.1 200 OK\r\n" + rest;

        assertThatThrownBy(() -> send(Call.get("/")))
                .isInstanceOfSatisfying(IOException.class, broken -> assertThat(Failures.reason(broken))
                        .doesNotContain("TLS"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\u0015\u0003\u0003\u0000\u0002\u0002P", "\u0015\u0003\u0003\u0000\u0002\u0002\n"})
    void noResponseOrAnAlertIsAHintAtTls(String alert) {
        answer = alert;

        assertThatThrownBy(() -> send(Call.get("/")))
                .isInstanceOfSatisfying(IOException.class, broken -> assertThat(Failures.reason(broken))
                        .contains("use https://"));
    }

    @Test
    void anUnknownHostIsNamedThroughTheWrappersOfTheJdk() {
        Throwable inner = new ConnectException().initCause(new UnresolvedAddressException());

        assertThat(Failures.reason((IOException) new ConnectException().initCause(inner)))
                .isEqualTo("unknown host");
    }

    @ParameterizedTest
    @CsvSource({"PUT, 0", "PUT, 1", "POST, 0", "POST, 1", "DELETE, 0", "DELETE, 1"})
    void aWriteWhoseConnectionIsClosedIsNotSentAgain(String method, int earlierRequests) throws Exception {
        keptAlive = earlierRequests;
        Optional<byte[]> body = method.equals("PUT") ? Optional.of(new byte[] {'v'}) : Optional.empty();
        try (Transport transport = transport(connection())) {
            for (int i = 0; i < earlierRequests; i++) {
                assertThat(transport.send(uri(), Call.get("/"), LONG).ok()).isTrue();
            }

            assertThatThrownBy(() -> transport.send(uri(), new Call(method, "/", Map.of(), body), LONG))
                    .isInstanceOfSatisfying(IOException.class, lost -> assertThat(Failures.neverArrived(lost))
                            .isFalse());
        }

        assertThat(asked).filteredOn(request -> request.startsWith(method)).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {307, 401})
    void aRedirectOrAChallengeIsTheResponse(int status) throws Exception {
        answer =
                "HTTP/1.1 " + status + " No\r\nLocation: /b\r\nWWW-Authenticate: Bearer\r\nContent-Length: 2\r\n\r\nno";

        Answer got = send(new Call("PUT", "/a", Map.of(), Optional.of(new byte[] {'v'})));

        assertThat(got.status()).isEqualTo(status);
        assertThat(got.body()).asString(StandardCharsets.US_ASCII).isEqualTo("no");
        assertThat(asked).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf"})
    void aServerThatHangsIsLeftInTime(String sent) {
        answer = sent;
        staysOpen = true;

        assertThatThrownBy(() -> send(Call.get("/"), Duration.ofSeconds(1))).isInstanceOf(HttpTimeoutException.class);
    }

    @Test
    void aServerThatDoesNotReadIsLeftInTime() {
        staysOpen = true;

        assertThatThrownBy(() -> send(longer(), Duration.ofMillis(300))).isInstanceOf(HttpTimeoutException.class);
    }

    /** Like the stores, this server discards the body of a request that it has refused. */
    @Test
    void anAnswerCountsBeforeTheRequestIsOut() throws Exception {
        answer = "HTTP/1.1 401 Unauthorized\r\nConnection: close\r\nContent-Length: 2\r\n\r\nno";
        discardsBody = true;

        assertThat(send(longer()).status()).isEqualTo(401);
    }

    @Test
    void aCertificateForAnotherHostIsRefused(@TempDir Path directory) throws Exception {
        SSLContext tls = selfSigned(directory.resolve("keys.p12"), "dns:other.test");
        try (ServerSocket listener =
                        tls.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Transport transport =
                        transport(new Connection(List.of(uri()), Optional.empty(), Optional.of(tls), LONG))) {
            Thread.ofVirtual().start(new FutureTask<>(() -> {
                try (Socket socket = listener.accept()) {
                    return socket.getInputStream().read();
                }
            }));
            URI uri = URI.create("https://127.0.0.1:" + listener.getLocalPort());

            assertThatThrownBy(() -> transport.send(uri, Call.get("/"), LONG))
                    .isInstanceOf(SSLHandshakeException.class)
                    .hasMessageContaining("127.0.0.1");
        }
    }

    /** A client that had loaded the system's CAs when it was built would refuse the issuer, and not the name. */
    @Test
    void theSystemsAuthoritiesAreLoadedByTheFirstConnectionWithTls(@TempDir Path directory) throws Exception {
        SSLContext tls = selfSigned(directory.resolve("keys.p12"), "dns:other.test");
        SSLContext system = SSLContext.getDefault();
        SharedHttp http = new SharedHttp(connection(), Optional.of(connection().newHttp()));
        SSLContext.setDefault(tls);
        try (ServerSocket listener =
                        tls.getServerSocketFactory().createServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Transport transport = new Transport.Pooled(http.use(), connection())) {
            Thread.ofVirtual().start(new FutureTask<>(() -> {
                try (Socket socket = listener.accept()) {
                    return socket.getInputStream().read();
                }
            }));
            URI uri = URI.create("https://127.0.0.1:" + listener.getLocalPort());

            assertThatThrownBy(() -> transport.send(uri, Call.get("/"), LONG))
                    .isInstanceOf(SSLHandshakeException.class)
                    .hasMessageContaining("127.0.0.1");
        } finally {
            SSLContext.setDefault(system);
        }
    }

    /** Regression: the alerts of TLS reached a server that had closed, which ended {@code kubectl port-forward}. */
    @Test
    void nothingIsSentAfterARequestOverTls(@TempDir Path directory) throws Exception {
        SSLContext tls = selfSigned(directory.resolve("keys.p12"), "ip:127.0.0.1");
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

            try (Transport transport =
                    transport(new Connection(List.of(uri), Optional.empty(), Optional.of(tls), LONG))) {
                assertThat(transport.send(uri, Call.get("/"), LONG).status()).isEqualTo(200);
            }

            assertThat(nextByte.get()).isEqualTo(-1);
        }
    }

    /** A context that has a new certificate for a name, and trusts it. */
    private static SSLContext selfSigned(Path file, String name) throws Exception {
        String password = "password";
        List<String> command = new ArrayList<>(
                List.of(System.getProperty("java.home") + "/bin/keytool", "-keystore", file.toString()));
        String options = "-genkeypair -keyalg EC -dname CN=test -ext san=" + name + " -storepass " + password;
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

    @ParameterizedTest
    @ValueSource(strings = {"a\r\nX: y", "text/é"})
    void aHeaderThatCannotBeSentAsGivenIsRefused(String value) {
        Call call = new Call("PUT", "/", Map.of("Content-Type", value), Optional.of(new byte[0]));

        assertThatThrownBy(() -> send(call)).isInstanceOf(AshlarException.class).hasMessageContaining("Content-Type");
        assertThat(asked).isEmpty();
    }

    private Answer send(Call call) throws IOException, InterruptedException {
        return send(call, LONG);
    }

    private Answer send(Call call, Duration limit) throws IOException, InterruptedException {
        try (Transport transport = transport(connection())) {
            return transport.send(uri(), call, limit);
        }
    }

    private static Transport transport(Connection connection) {
        return new Transport.Pooled(new SharedHttp(connection).use(), connection);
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
                for (int i = 0; i < keptAlive; i++) {
                    asked.add(request(in));
                    socket.getOutputStream()
                            .write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
                }
                asked.add(request(in));
                socket.getOutputStream().write(answer.getBytes(StandardCharsets.ISO_8859_1));
                if (discardsBody) {
                    in.transferTo(OutputStream.nullOutputStream());
                }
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

    /** Reads the head of a request, and the body "v" of a PUT. */
    private static String request(InputStream in) throws IOException {
        String request = "";
        while (!request.contains("\r\n\r\n") || (request.startsWith("PUT") && !request.endsWith("v"))) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException();
            }
            request += (char) next;
        }
        return request;
    }
}
