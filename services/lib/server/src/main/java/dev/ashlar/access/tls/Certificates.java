package dev.ashlar.access.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;

import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.TCPSSLOptions;
import io.vertx.core.net.TrustOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.common.disk.StartRefusedException;

/**
 * What this process shows to the others of the cluster, and whom it believes.
 *
 * <ol>
 *   <li>{@code tls.crt}, {@code tls.key} and {@code ca.crt} of one directory, as cert-manager writes them. {@code ca.crt}
 *       may have several authorities.
 *   <li>Connections between processes are TLS 1.3; both sides show a certificate of an authority, and the name that was
 *       dialled must stand in that of the other.
 *   <li>Every five seconds the files are read; when they have changed, the next handshake uses what is in them. Sockets
 *       keep their options: Vert.x refuses connections for a moment when it gets new ones. Files that cannot be used
 *       change nothing, the log says so once. An expired certificate never replaces a valid one.
 * </ol>
 *
 * <p>Any thread.
 */
public final class Certificates implements AutoCloseable {
    private static final long LOOK_MS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);
    private static final Set<String> PROTOCOLS = Set.of("TLSv1.3");
    private static final long HANDSHAKE_MS = 5_000;

    /**
     * The same certificate for each name that is dialled. The options of the framework copy the keys once for each name,
     * and would never see new ones.
     */
    private record Shown(KeyManagerFactory keys) implements KeyCertOptions {
        @Override
        public KeyCertOptions copy() {
            return this;
        }

        @Override
        public KeyManagerFactory getKeyManagerFactory(Vertx vertx) {
            return keys;
        }
    }

    private final Path directory;
    private final CurrentKeys keys;
    private final CurrentTrust trust;
    private final KeyCertOptions shown;
    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("certificates").factory());
    private volatile Optional<ClientAuthorities> clients = Optional.empty();
    private volatile Pem current;
    private List<String> lastProblems = List.of();

    private Certificates(Path directory, Pem first) throws IOException {
        this.directory = directory;
        this.current = first;
        this.keys = new CurrentKeys(first.keys());
        this.trust = new CurrentTrust(first.trust());
        try {
            this.shown = new Shown(KeyCertOptions.wrap(keys).getKeyManagerFactory(null));
        } catch (Exception never) {
            throw new IllegalStateException("a factory of given keys", never);
        }
    }

    /**
     * Reads the files and begins to look for changes.
     *
     * @throws StartRefusedException when one of them cannot be used
     */
    public static Certificates open(Path directory) {
        try {
            Certificates certificates = new Certificates(directory, Pem.read(directory));
            certificates.refresh(Instant.now());
            var unused = certificates.loop.scheduleWithFixedDelay(
                    () -> certificates.refresh(Instant.now()), LOOK_MS, LOOK_MS, TimeUnit.MILLISECONDS);
            return certificates;
        } catch (IOException unusable) {
            throw new StartRefusedException("ASHLAR_TLS_DIR: " + unusable.getMessage());
        }
    }

    /** Options of a client for HTTP that shows the certificate. */
    public HttpClientOptions client(HttpClientOptions options) {
        return between(options).setVerifyHost(true);
    }

    /** Options of a client for TCP that shows the certificate. */
    public NetClientOptions client(NetClientOptions options) {
        return between(options).setHostnameVerificationAlgorithm("HTTPS");
    }

    /** Options of a server that accepts nobody without a certificate of an authority. */
    public NetServerOptions server(NetServerOptions options) {
        return between(options).setClientAuth(ClientAuth.REQUIRED);
    }

    /** Gives the server of the API the certificate and the CAs, and has it run handshakes in Vert.x's internal pool. */
    public void serveApi(HttpServerOptions options) {
        // A handshake takes over a millisecond. After a failover, thousands would hold up Raft on the event loop.
        showing(options).setSslEngineOptions(new JdkSSLEngineOptions().setUseWorkerThread(true));
    }

    /**
     * Has a server ask its clients for a certificate of the authorities in a file, which is read again like the others. A
     * client may show none. To be called after {@link #serveApi}, for one server.
     *
     * @throws IOException when the file cannot be used
     */
    public void askClients(HttpServerOptions options, Path authorities) throws IOException {
        ClientAuthorities opened = new ClientAuthorities(authorities, trust);
        options.setClientAuth(ClientAuth.REQUEST).setTrustOptions(TrustOptions.wrap(opened.trust()));
        clients = Optional.of(opened);
    }

    /** When the certificate in use or one of its chain expires, in seconds since 1970. */
    public double certificateExpiry() {
        return Pem.expiries(current.certificate()).asDoubleStream().min().orElse(Double.NaN);
    }

    /** When the last CA in use expires, in seconds since 1970. During a rotation the old one may expire without harm. */
    public double caExpiry() {
        return Pem.expiries(current.authority()).asDoubleStream().max().orElse(Double.NaN);
    }

    @Override
    public void close() {
        loop.shutdownNow();
    }

    private <T extends TCPSSLOptions> T between(T options) {
        showing(options)
                .setSsl(true)
                .setEnabledSecureTransportProtocols(PROTOCOLS)
                .setSslHandshakeTimeout(HANDSHAKE_MS)
                .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS);
        return options;
    }

    private TCPSSLOptions showing(TCPSSLOptions options) {
        return options.setKeyCertOptions(shown).setTrustOptions(TrustOptions.wrap(trust));
    }

    /** Reads the files again. Returns what is wrong with them, and logs each problem once. */
    synchronized List<String> refresh(Instant now) {
        List<String> problems = new ArrayList<>();
        try {
            refreshOwn(now);
        } catch (IOException | RuntimeException unusable) {
            problems.add("the new certificates cannot be used, keeping the old ones: " + unusable.getMessage());
        }
        try {
            current.dateProblem(now)
                    .ifPresent(problem ->
                            problems.add(problem + ", so new TLS connections fail. Put a valid certificate into "
                                    + directory + "; no restart is needed"));
            if (clients.isPresent() && clients.get().refresh()) {
                LOG.info("the client CAs have been read again");
            }
        } catch (IOException | RuntimeException unusable) {
            problems.add("the new certificates cannot be used, keeping the old ones: " + unusable.getMessage());
        }
        trust.endSessions();
        clients.ifPresent(authorities -> authorities.trust().endSessions());
        problems.stream().filter(problem -> !lastProblems.contains(problem)).forEach(LOG::error);
        lastProblems = problems;
        return problems;
    }

    private void refreshOwn(Instant now) throws IOException {
        Pem read = Pem.read(directory);
        if (read.isSameAs(current)) {
            return;
        }
        var newKeys = read.keys();
        Optional<String> problem = read.dateProblem(now);
        if (problem.isPresent() && current.dateProblem(now).isEmpty()) {
            throw new IOException(problem.get());
        }
        trust.replace(read.trust());
        keys.replace(newKeys);
        current = read;
        LOG.info("the certificates have been read again");
    }
}
