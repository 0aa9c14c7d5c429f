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
import java.util.stream.Stream;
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
 * The TLS certificate of this process and the CAs that it trusts.
 *
 * <ol>
 *   <li>One directory holds {@code tls.crt}, {@code tls.key} and {@code ca.crt}, as cert-manager writes them.
 *       {@code ca.crt} may contain several CAs.
 *   <li>Connections between processes use mutual TLS 1.3, with host name verification.
 *   <li>The files are reloaded every five seconds, and the next handshake uses the new contents. A reload swaps the
 *       contents of the key and trust managers, since updating a Vert.x server's TLS options would make it briefly
 *       refuse connections. Invalid files are ignored and logged once. An expired certificate never replaces a valid
 *       one.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class Certificates implements AutoCloseable {
    private static final long RELOAD_INTERVAL_MS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);
    private static final Set<String> PROTOCOLS = Set.of("TLSv1.3");
    private static final long HANDSHAKE_MS = 5_000;

    /**
     * Gives Vert.x one shared key manager for all SNI host names. Vert.x's own {@code KeyCertOptions} copy the
     * certificate and private key once per host name, and would never see a renewed certificate.
     */
    private record SharedKeyOptions(KeyManagerFactory keys) implements KeyCertOptions {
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
    private final KeyCertOptions keyOptions;
    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("certificates").factory());
    private volatile Optional<ClientAuthorities> clients = Optional.empty();
    private volatile Pem current;
    private volatile List<String> warnings = List.of();
    private List<String> lastProblems = List.of();

    private Certificates(Path directory, Pem first) throws IOException {
        this.directory = directory;
        this.current = first;
        this.keys = new CurrentKeys(first.keys());
        this.trust = new CurrentTrust(first.trust());
        try {
            this.keyOptions = new SharedKeyOptions(KeyCertOptions.wrap(keys).getKeyManagerFactory(null));
        } catch (Exception never) {
            throw new IllegalStateException("a factory of given keys", never);
        }
    }

    /**
     * Loads the certificate files, and starts polling them for changes.
     *
     * @throws StartRefusedException if a file is missing or invalid
     */
    public static Certificates open(Path directory) {
        try {
            Certificates certificates = new Certificates(directory, Pem.read(directory));
            certificates.refresh(Instant.now());
            var unused = certificates.loop.scheduleWithFixedDelay(
                    () -> certificates.refresh(Instant.now()),
                    RELOAD_INTERVAL_MS,
                    RELOAD_INTERVAL_MS,
                    TimeUnit.MILLISECONDS);
            return certificates;
        } catch (IOException unusable) {
            throw new StartRefusedException("ASHLAR_TLS_DIR: " + unusable.getMessage());
        }
    }

    /** Configures an HTTP client for mutual TLS with peers. */
    public HttpClientOptions client(HttpClientOptions options) {
        return mutualTls(options).setVerifyHost(true);
    }

    /** Configures a TCP client for mutual TLS with peers. */
    public NetClientOptions client(NetClientOptions options) {
        return mutualTls(options).setHostnameVerificationAlgorithm("HTTPS");
    }

    /** Configures a TCP server for mutual TLS: clients must present a certificate from a trusted CA. */
    public NetServerOptions server(NetServerOptions options) {
        return mutualTls(options).setClientAuth(ClientAuth.REQUIRED);
    }

    /**
     * Configures the API server with the certificate and the CAs, and runs its TLS handshakes on worker threads so that
     * they do not block the event loops.
     */
    public void serveApi(HttpServerOptions options) {
        // Run TLS handshakes on worker threads. Each takes over a millisecond, so thousands of clients reconnecting
        // after a failover would block the event loops, which also carry Raft traffic.
        withKeysAndTrust(options).setSslEngineOptions(new JdkSSLEngineOptions().setUseWorkerThread(true));
    }

    /**
     * Makes a server ask clients for an optional TLS certificate, and verify it against the CAs in the file
     * {@code authorities}. The file is reloaded when it changes. Call this after {@link #serveApi}, and for one server
     * only.
     *
     * @throws IOException if the file is missing or invalid
     */
    public void askClients(HttpServerOptions options, Path authorities) throws IOException {
        ClientAuthorities opened = new ClientAuthorities(authorities, trust);
        options.setClientAuth(ClientAuth.REQUEST).setTrustOptions(TrustOptions.wrap(opened.trust()));
        clients = Optional.of(opened);
    }

    /** The earliest expiry time in this process's certificate chain, in seconds since 1970. */
    public double certificateExpiry() {
        return seconds(current.certificateValidity());
    }

    /**
     * The latest expiry time among the trusted CAs, in seconds since 1970. Earlier ones are ignored, since the old CA
     * may expire without harm during a rotation.
     */
    public double caExpiry() {
        return seconds(current.authorityValidity());
    }

    private static double seconds(Optional<Validity> validity) {
        return validity.map(known -> (double) known.until().getEpochSecond()).orElse(Double.NaN);
    }

    /** The certificates near their end at the last reload, in the form of the cluster's warnings. */
    public List<String> warnings() {
        return warnings;
    }

    @Override
    public void close() {
        loop.shutdownNow();
    }

    private <T extends TCPSSLOptions> T mutualTls(T options) {
        withKeysAndTrust(options)
                .setSsl(true)
                .setEnabledSecureTransportProtocols(PROTOCOLS)
                .setSslHandshakeTimeout(HANDSHAKE_MS)
                .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS);
        return options;
    }

    private TCPSSLOptions withKeysAndTrust(TCPSSLOptions options) {
        return options.setKeyCertOptions(keyOptions).setTrustOptions(TrustOptions.wrap(trust));
    }

    /**
     * Reloads the certificate files. Returns error messages for unusable files and for a certificate outside its
     * validity period, and logs the messages that are new since the last reload.
     */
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
        List<String> ending = Stream.of(
                        current.certificateValidity().flatMap(own -> own.warning(Pem.CERTIFICATE, now)),
                        current.authorityValidity().flatMap(ca -> ca.warning(Pem.AUTHORITY, now)))
                .flatMap(Optional::stream)
                .toList();
        ending.stream().filter(warning -> !warnings.contains(warning)).forEach(LOG::warn);
        warnings = ending;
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
