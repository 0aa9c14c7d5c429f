package dev.ashlar.acceptance.api;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import dev.ashlar.acceptance.backup.AshlarCli;
import dev.ashlar.acceptance.cluster.ClusterSize;
import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.ServerProcess;

import static dev.ashlar.acceptance.api.TlsFiles.client;
import static dev.ashlar.acceptance.api.TlsFiles.context;
import static dev.ashlar.acceptance.api.TlsFiles.isAcceptedByPeerPort;
import static dev.ashlar.acceptance.api.TlsFiles.makeCertificates;
import static dev.ashlar.acceptance.api.TlsFiles.serial;
import static dev.ashlar.acceptance.api.TlsFiles.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** TLS for the API and between peers, with certificates of the shipped script. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("faults")
class TlsTest {
    private static final int SOCKET_TIMEOUT_MS = 20_000;

    private Path directory;
    private Path strangers;
    private LocalCluster cluster;
    private HttpClient https;
    private ServerProcess store;

    @BeforeAll
    void start() throws Exception {
        directory = Files.createTempDirectory("tls");
        strangers = Files.createTempDirectory("strangers");
        makeCertificates(directory);
        makeCertificates(strangers);
        SSLContext trust = context(directory, Optional.empty());
        cluster = LocalCluster.start("tls", new ClusterSize(3, 2, 1), settings(directory, trust));
        https = client(trust);
        store = cluster.stores().getFirst();
    }

    @AfterAll
    void stop() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
        for (Path made : List.of(directory, strangers)) {
            try (Stream<Path> files = Files.walk(made)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    @Test
    void theClusterServesOverTlsThroughEveryStore() throws Exception {
        for (ServerProcess any : cluster.stores()) {
            for (int i = 0; i < 6; i++) {
                String path = "/v1/kv/tls/" + any.name() + "/" + i;
                assertThat(send(https, any, "PUT", path).statusCode()).isEqualTo(201);
                assertThat(send(https, store, "GET", path).body()).isEqualTo("x");
            }
        }
    }

    /** Regression: the command line trusted only the system's certificate authorities. */
    @Test
    void commandLineTrustsGivenAuthority() {
        String url = store.ports().url().replaceFirst("^http:", "https:");
        Path authority = directory.resolve("ca.crt");
        AshlarCli.Ran put = AshlarCli.run(url, "--cacert", authority, "put", "tls/cli", "x");
        assertThat(put.exit()).as(put.output()).isZero();
        AshlarCli.Ran get = AshlarCli.run(url, "get", "tls/cli", "--cacert", authority);
        assertThat(get.output().strip()).isEqualTo("x");
        assertThat(AshlarCli.run(url, "get", "tls/cli").output()).contains("a CA that is not trusted", "--cacert");
        assertThat(AshlarCli.run(store.ports().url(), "get", "tls/cli").output())
                .contains("https://");
        assertThat(AshlarCli.run(url, "get", "tls/cli", "--cacert", directory.resolve("none"))
                        .exit())
                .isEqualTo(2);
    }

    @Test
    void plainHttpAndUntrustedClientsAreRefused() {
        HttpClient plain = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofSeconds(10))
                .build();
        assertThatThrownBy(() -> plain.send(
                        HttpRequest.newBuilder(URI.create(store.ports().url() + "/v1/cluster"))
                                .timeout(Duration.ofSeconds(20))
                                .build(),
                        BodyHandlers.ofString()))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> send(client(context(strangers, Optional.empty())), store, "GET", "/v1/cluster"))
                .as("a client that does not know the authority")
                .isInstanceOf(IOException.class);
    }

    @Test
    void internalRoutesNeedClientCertificate() throws Exception {
        ServerProcess coordinator = cluster.coordinators().getFirst();
        assertThat(send(https, coordinator, "GET", "/internal/v1/bootstrap").statusCode())
                .isEqualTo(403);
        assertThat(send(https, store, "GET", "/internal/v1/shards/0/scan").statusCode())
                .isEqualTo(403);
        HttpClient peer = client(context(directory, Optional.of(directory)));
        assertThat(send(peer, coordinator, "GET", "/internal/v1/bootstrap").statusCode())
                .isEqualTo(200);
        assertThatThrownBy(() -> send(
                        client(context(directory, Optional.of(strangers))),
                        coordinator,
                        "GET",
                        "/internal/v1/bootstrap"))
                .as("a certificate of another authority")
                .isInstanceOf(IOException.class);
    }

    /** Browsers ask their users only when they have a certificate of an authority that the server names. */
    @Test
    void onlyCertificatesOfTheAuthorityAreAskedFor() throws Exception {
        X509Certificate authority;
        try (var in = Files.newInputStream(directory.resolve("ca.crt"))) {
            authority =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
        for (ServerProcess any : List.of(store, cluster.coordinators().getFirst())) {
            OneCertificate shown = OneCertificate.read(directory);
            serial(any.ports().http(), context(directory, shown));
            assertThat(shown.authorities()).as(any.name()).containsExactly(authority.getSubjectX500Principal());
        }
    }

    @Test
    void peerPortRefusesClientsWithoutCertificate() throws Exception {
        for (ServerProcess any : cluster.processes()) {
            int port = any.ports().peer();
            assertThat(isAcceptedByPeerPort(port, context(directory, Optional.empty())))
                    .as("%s, no certificate", any.name())
                    .isFalse();
            assertThat(isAcceptedByPeerPort(port, context(directory, Optional.of(strangers))))
                    .as("%s, certificate of another authority", any.name())
                    .isFalse();
            // The control: with a certificate the connection stays open and waits for the handshake of peers.
            assertThat(isAcceptedByPeerPort(port, context(directory, Optional.of(directory))))
                    .as("%s, certificate of the authority", any.name())
                    .isTrue();
            try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), port)) {
                plain.setSoTimeout(SOCKET_TIMEOUT_MS);
                plain.getOutputStream()
                        .write("ASHLPEER".repeat(8).getBytes(java.nio.charset.StandardCharsets.US_ASCII));
                assertThat(endsWithoutTheMagic(plain))
                        .as("%s, plain", any.name())
                        .isTrue();
            }
        }
    }

    @Test
    void renewedCertificateIsUsedWithoutRestart() throws Exception {
        BigInteger before = serial(store.ports().http(), context(directory, Optional.empty()));
        BigInteger peerBefore = serial(store.ports().peer(), context(directory, Optional.of(directory)));
        makeCertificates(directory);
        cluster.await(
                "the API to show the new certificate",
                () -> isRenewed(store.ports().http(), before));
        cluster.await(
                "the peer port to show the new certificate",
                () -> isRenewed(store.ports().peer(), peerBefore));
        // New connections use the new certificate on both sides.
        ServerProcess restarted = cluster.stores().getLast();
        restarted.kill();
        restarted.start();
        cluster.awaitReady(restarted);
        assertThat(send(https, restarted, "PUT", "/v1/kv/tls/renewed").statusCode())
                .isBetween(200, 201);
    }

    private boolean isRenewed(int port, BigInteger before) {
        try {
            return !serial(port, context(directory, Optional.of(directory))).equals(before);
        } catch (IOException | GeneralSecurityException halfWritten) {
            return false;
        }
    }

    private static boolean endsWithoutTheMagic(Socket socket) {
        try {
            byte[] answer = socket.getInputStream().readAllBytes();
            return !new String(answer, java.nio.charset.StandardCharsets.ISO_8859_1).contains("ASHLPEER");
        } catch (java.net.SocketTimeoutException open) {
            return false;
        } catch (IOException reset) {
            return true;
        }
    }

    private static HttpResponse<String> send(HttpClient client, ServerProcess process, String method, String path)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(process.ports().url().replaceFirst("^http:", "https:") + path))
                .timeout(Duration.ofSeconds(20))
                .method(method, method.equals("PUT") ? BodyPublishers.ofString("x") : BodyPublishers.noBody())
                .build();
        return client.send(request, BodyHandlers.ofString());
    }
}
