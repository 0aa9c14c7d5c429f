package dev.ashlar.acceptance.api;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

import dev.ashlar.acceptance.cluster.LocalCluster;
import dev.ashlar.acceptance.cluster.Settings;

import static org.assertj.core.api.Assertions.assertThat;

/** Certificates of the shipped script, and connections that use them. */
public final class TlsFiles {
    private static final int SOCKET_TIMEOUT_MS = 20_000;

    private TlsFiles() {}

    /** Settings of a cluster whose processes use the certificates of a directory. */
    public static Settings settings(Path directory, SSLContext trust) {
        return new Settings() {
            @Override
            public void apply(String name, Map<String, String> environment) {
                environment.put("ASHLAR_TLS_DIR", directory.toString());
                environment.compute("ASHLAR_COORDINATORS", (key, urls) -> String.valueOf(urls)
                        .replace("http://", "https://"));
            }

            @Override
            public Optional<SSLContext> trust() {
                return Optional.of(trust);
            }
        };
    }

    public static void makeCertificates(Path directory) throws Exception {
        makeCertificates(directory, "");
    }

    /** Makes the next step of the replacement of the authority. */
    static void rotateAuthority(Path directory) throws Exception {
        makeCertificates(directory, "1");
    }

    private static void makeCertificates(Path directory, String rotate) throws Exception {
        Path script = LocalCluster.home().resolve("gitops/components/tls/make-certificates");
        ProcessBuilder command = new ProcessBuilder(
                        "bash", script.toString(), "--offline", directory.toString(), "127.0.0.1", "localhost")
                .inheritIO();
        command.environment().put("ROTATE", rotate);
        int exit = command.start().waitFor();
        assertThat(exit).as("exit value of %s (it needs openssl)", script).isZero();
    }

    /** A TLS context that trusts the CA of one directory, and presents the certificate of another one, or none. */
    public static SSLContext context(Path believed, Optional<Path> shown) throws IOException, GeneralSecurityException {
        return context(
                believed, shown.isPresent() ? new KeyManager[] {OneCertificate.read(shown.get())} : new KeyManager[0]);
    }

    static SSLContext context(Path believed, KeyManager... keys) throws IOException, GeneralSecurityException {
        KeyStore trust = KeyStore.getInstance("PKCS12");
        trust.load(null, null);
        try (var in = Files.newInputStream(believed.resolve("ca.crt"))) {
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                trust.setCertificateEntry("authority " + trust.size(), authority);
            }
        }
        TrustManagerFactory trusts = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trusts.init(trust);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, trusts.getTrustManagers(), null);
        return context;
    }

    public static HttpClient client(SSLContext context) {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(Duration.ofSeconds(10))
                .sslContext(context)
                .build();
    }

    static BigInteger serial(int port, SSLContext context) throws IOException {
        try (SSLSocket socket = connect(port, context)) {
            socket.startHandshake();
            return ((X509Certificate) socket.getSession().getPeerCertificates()[0]).getSerialNumber();
        }
    }

    /**
     * Whether the peer port accepts a certificate. With TLS 1.3 the client learns of a refusal only when it reads after
     * the handshake.
     */
    public static boolean isAcceptedByPeerPort(int port, SSLContext context) throws IOException {
        try (SSLSocket socket = connect(port, context)) {
            socket.setSoTimeout(2_000);
            socket.startHandshake();
            return socket.getInputStream().read() >= 0;
        } catch (java.net.SocketTimeoutException open) {
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    private static SSLSocket connect(int port, SSLContext context) throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket();
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), SOCKET_TIMEOUT_MS);
        socket.setSoTimeout(SOCKET_TIMEOUT_MS);
        return socket;
    }
}
