package dev.ashlar.access.tls;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Handshakes on loopback sockets while the files change. */
@Timeout(120)
@Tag("slow")
class CertificatesTest {
    private static final String HOST = "127.0.0.1";

    @TempDir
    private Path cluster;

    @TempDir
    private Path clients;

    @TempDir
    private Path other;

    private final Vertx vertx = Vertx.vertx();
    private Certificates certificates;

    enum Port {
        RAFT,
        API,
        ETCD
    }

    @BeforeEach
    void open() throws Exception {
        for (Path directory : List.of(cluster, clients, other)) {
            make(directory, 90);
        }
        certificates = Certificates.open(cluster);
    }

    @AfterEach
    void close() {
        certificates.close();
        await(vertx.close());
    }

    @ParameterizedTest
    @CsvSource({"RAFT, TLSv1.3", "API, TLSv1.3", "API, TLSv1.2", "ETCD, TLSv1.3", "ETCD, TLSv1.2"})
    void aSessionDoesNotOutliveItsCaAndDoesNotLockARenewedClientOut(Port kind, String protocol) throws Exception {
        int port = listen(kind);
        Path issuer = kind == Port.ETCD ? clients : cluster;
        CurrentKeys renewable = new CurrentKeys(Pem.read(issuer).keys());
        SSLContext removed = client(protocol, Pem.read(issuer).keys());
        SSLContext renewed = client(protocol, renewable);
        for (SSLContext client : List.of(removed, removed, renewed)) {
            assertThat(isAuthenticated(client, port)).isTrue();
        }

        trustOther(issuer);
        renewable.replace(Pem.read(other).keys());

        assertThat(isAuthenticated(removed, port)).isFalse();
        assertThat(isAuthenticated(renewed, port)).isTrue();
    }

    @Test
    void aProcessResumesNoSessionWithAServerWhoseCaWasRemoved() throws Exception {
        int port = listen(new NetServerOptions()
                .setSsl(true)
                .setKeyCertOptions(KeyCertOptions.wrap(Pem.read(cluster).keys())));
        NetClient client = vertx.createNetClient(certificates.client(new NetClientOptions()));
        // The ticket arrives before the response.
        await(client.connect(port, HOST)
                .compose(socket -> Future.<Buffer>future(
                        read -> socket.handler(read::tryComplete).write("?"))));

        trustOther(cluster);

        assertThatThrownBy(() -> await(client.connect(port, HOST))).hasCauseInstanceOf(SSLException.class);
    }

    @Test
    void anExpiredCertificateDoesNotReplaceAValidOneAndHoldsUpNoClientCa() throws Exception {
        int port = listen(Port.ETCD);
        certificates.close();
        double expiry = certificates.certificateExpiry();
        make(cluster, 1);
        Files.write(clients.resolve("ca.crt"), Pem.read(other).authority());

        List<String> problems = certificates.refresh(Instant.now().plus(Duration.ofDays(2)));

        assertThat(problems).singleElement().asString().contains("keeping the old ones: tls.crt expired at 20");
        assertThat(certificates.certificateExpiry()).isEqualTo(expiry);
        assertThat(isAuthenticated(client("TLSv1.3", Pem.read(other).keys()), port))
                .isTrue();
    }

    @Test
    void theExpiryOfTheCertificateInUseIsReportedUntilItIsRenewed() throws Exception {
        certificates.close();
        Instant later = Instant.now().plus(Duration.ofDays(91));
        assertThat(certificates.refresh(later)).singleElement().asString().startsWith("tls.crt expired at 20");
        assertThat(certificates.warnings()).singleElement().asString().contains("certificate_critical", "tls.crt");

        make(cluster, 200);

        assertThat(certificates.refresh(later)).isEmpty();
        assertThat(certificates.warnings()).isEmpty();
    }

    @Test
    void theEndOfTheCaIsAWarningToo() throws Exception {
        certificates.close();
        make(cluster, 5_000);

        certificates.refresh(Instant.now().plus(Duration.ofDays(3_640)));

        assertThat(certificates.warnings()).singleElement().asString().contains("certificate_expiring", "ca.crt");
    }

    private void trustOther(Path directory) throws IOException {
        Files.write(directory.resolve("ca.crt"), Pem.read(other).authority());
        assertThat(certificates.refresh(Instant.now())).isEmpty();
    }

    private int listen(Port kind) throws IOException {
        if (kind == Port.RAFT) {
            return listen(certificates.server(new NetServerOptions()));
        }
        HttpServerOptions options = new HttpServerOptions().setSsl(true).setClientAuth(ClientAuth.REQUEST);
        certificates.serveApi(options);
        if (kind == Port.ETCD) {
            certificates.askClients(options, clients.resolve("ca.crt"));
        }
        return listen(options);
    }

    /** Opens a server that tells each client whether its session has a certificate. */
    private int listen(NetServerOptions options) {
        NetServer server = vertx.createNetServer(options)
                .connectHandler(socket -> socket.handler(request -> {
                    try {
                        socket.write(socket.peerCertificates().isEmpty() ? "n" : "y");
                    } catch (SSLException anonymous) {
                        socket.write("n");
                    }
                }));
        return await(server.listen(0, HOST)).actualPort();
    }

    private SSLContext client(String protocol, KeyManager keys) throws Exception {
        SSLContext context = SSLContext.getInstance(protocol);
        context.init(
                new KeyManager[] {keys}, new TrustManager[] {Pem.read(cluster).trust()}, null);
        return context;
    }

    private static boolean isAuthenticated(SSLContext client, int port) throws IOException {
        try (Socket socket = client.getSocketFactory().createSocket(HOST, port)) {
            socket.getOutputStream().write('?');
            return socket.getInputStream().read() == 'y';
        } catch (SSLException | SocketException refused) {
            return false;
        }
    }

    private static <T> T await(Future<T> future) {
        return future.toCompletionStage().toCompletableFuture().join();
    }

    private static void make(Path directory, int days) throws Exception {
        ProcessBuilder script = new ProcessBuilder(
                "bash", "../../../gitops/components/tls/make-certificates", "--offline", directory.toString(), HOST);
        script.environment().put("DAYS", Integer.toString(days));
        assertThat(script.start().waitFor()).isZero();
    }
}
