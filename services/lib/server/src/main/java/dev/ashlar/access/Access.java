package dev.ashlar.access;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.RequestOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.access.filter.AccessFilter;
import dev.ashlar.access.filter.Authenticator;
import dev.ashlar.access.filter.Origins;
import dev.ashlar.access.filter.Rules;
import dev.ashlar.access.login.Logins;
import dev.ashlar.access.peer.PeerRules;
import dev.ashlar.access.tls.Certificates;
import dev.ashlar.access.token.BadTokenFileException;
import dev.ashlar.access.token.Token;
import dev.ashlar.access.token.TokenFiles;
import dev.ashlar.access.token.TokenTable;
import dev.ashlar.common.Limits;
import dev.ashlar.common.cluster.ClusterView;
import dev.ashlar.common.disk.StartRefusedException;
import dev.ashlar.common.dns.Names;

/**
 * Authentication settings of this process: whether it requires tokens, and which credentials it presents to its peers.
 * The mode depends on {@code ASHLAR_AUTH}:
 *
 * <ol>
 *   <li>{@code on}, or {@code auto} with a token file: tokens are required.
 *   <li>{@code off}: no token is required, and a warning is logged if other machines can reach the API. If the token
 *       files are set, the process still sends the peer token, so that peers which already require tokens accept it.
 *       This allows enabling authentication without downtime: roll out the files first, then {@code on}.
 *   <li>{@code auto} without a token file: no token is required if the API is bound to a loopback address. Otherwise
 *       the process refuses to start.
 *   <li>With invalid settings, every token is rejected until {@link #check} aborts the startup.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class Access implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Access.class);
    private static final String STALLED_RELOAD = ClusterView.LOGINS_BROKEN
            + "a process has not read its tokens or the file access for a minute, so revoked rights may still work;"
            + " restart the process whose liveness check fails";

    private final boolean on;
    private final Optional<TokenFiles> files;
    private final Optional<Certificates> certificates;
    private final Optional<Logins> logins;
    private final String problem;
    private final PeerRules peers = new PeerRules(Names.ofProcess());
    private final Authenticator authenticator = new Authenticator();

    private Access(boolean on, Optional<TokenFiles> files, Optional<Certificates> certificates, String problem) {
        this(on, files, certificates, Optional.empty(), problem);
    }

    private Access(
            boolean on,
            Optional<TokenFiles> files,
            Optional<Certificates> certificates,
            Optional<Logins> logins,
            String problem) {
        this.logins = logins;
        this.on = on;
        this.files = files;
        this.certificates = certificates;
        this.problem = problem;
    }

    /**
     * Returns these access settings with TLS enabled, if a certificate directory is given. Invalid certificates do not
     * throw here; {@link #check} reports them at startup.
     *
     * @param tlsDir the directory with {@code tls.crt}, {@code tls.key} and {@code ca.crt}
     */
    public Access withCertificates(Optional<String> tlsDir) {
        if (tlsDir.isEmpty() || !problem.isEmpty()) {
            return this;
        }
        try {
            return new Access(on, files, Optional.of(Certificates.open(Path.of(tlsDir.get()))), "");
        } catch (StartRefusedException unusable) {
            return new Access(true, files, Optional.empty(), String.valueOf(unusable.getMessage()));
        }
    }

    /**
     * Returns these access settings with logins. Call it after {@link #withCertificates}.
     *
     * @param opener may throw {@link StartRefusedException}, which {@link #check} then reports
     */
    public Access withLogins(Supplier<Logins> opener) {
        if (!problem.isEmpty()) {
            return this;
        }
        try {
            return new Access(on, files, certificates, Optional.of(opener.get()), "");
        } catch (StartRefusedException unusable) {
            return new Access(true, files, certificates, String.valueOf(unusable.getMessage()));
        }
    }

    /**
     * Selects the authentication mode and loads the token files. Errors are deferred to {@link #check}.
     *
     * @param setting {@code on}, {@code off} or {@code auto}, which means on if there is a tokens file, else off
     * @param tokensFile the file with the tokens of clients
     * @param peerTokenFile the file with the token that the cluster's processes send to each other
     * @param httpHost the address that the API is bound to; {@code auto} without a tokens file is an error unless this
     *     is a loopback address
     */
    public static Access of(
            String setting, Optional<String> tokensFile, Optional<String> peerTokenFile, String httpHost) {
        boolean loopback = isLoopback(httpHost);
        switch (setting) {
            case "off" -> {
                if (!loopback) {
                    LOG.warn(
                            "authentication is off (ASHLAR_AUTH=off) on {}: anyone who can reach it has full access",
                            httpHost);
                }
                if (tokensFile.isPresent() && peerTokenFile.isPresent()) {
                    return withFiles(false, Path.of(tokensFile.get()), peerTokenFile.map(Path::of));
                }
                return new Access(false, Optional.empty(), Optional.empty(), "");
            }
            case "on", "auto" -> {
                if (tokensFile.isPresent()) {
                    return withFiles(true, Path.of(tokensFile.get()), peerTokenFile.map(Path::of));
                }
                if (peerTokenFile.isPresent()) {
                    return refused(
                            "ASHLAR_AUTH_PEER_TOKEN_FILE is set without ASHLAR_AUTH_TOKENS_FILE; set both, or neither");
                }
                if (setting.equals("auto") && loopback) {
                    return new Access(false, Optional.empty(), Optional.empty(), "");
                }
                return refused("ASHLAR_AUTH_TOKENS_FILE is not set, but the API is bound to " + httpHost
                        + " and ASHLAR_AUTH is " + setting
                        + "; set the file, bind to the loopback with QUARKUS_HTTP_HOST, or set ASHLAR_AUTH=off");
            }
            default -> {
                return refused("ASHLAR_AUTH is '" + setting + "'; it must be on, off or auto");
            }
        }
    }

    private static Access withFiles(boolean on, Path tokens, Optional<Path> peerToken) {
        if (peerToken.isEmpty()) {
            return refused("ASHLAR_AUTH_PEER_TOKEN_FILE is not set: with ASHLAR_AUTH_TOKENS_FILE the processes of the"
                    + " cluster need a token for each other");
        }
        try {
            return new Access(on, Optional.of(TokenFiles.open(tokens, peerToken)), Optional.empty(), "");
        } catch (BadTokenFileException bad) {
            return refused(String.valueOf(bad.getMessage()));
        }
    }

    private static Access refused(String problem) {
        return new Access(true, Optional.empty(), Optional.empty(), problem);
    }

    /**
     * Reports invalid authentication or TLS settings. Must be the first step of the startup.
     *
     * @throws StartRefusedException when the settings are invalid
     */
    public void check() {
        if (!problem.isEmpty()) {
            throw new StartRefusedException(problem);
        }
    }

    /** Whether this process requires tokens. */
    public boolean isOn() {
        return on;
    }

    /**
     * Looks up a bearer token, bypassing the rate limit on failed logins. Returns empty if the token is invalid, or is a
     * login that has not been {@linkplain Logins#verify verified} yet.
     */
    public Optional<Token> tokenOf(String text) {
        if (!on) {
            return Optional.of(Token.ANYONE);
        }
        Optional<Token> login = loginOf(text);
        return login.isPresent() ? login : tokens().find(text);
    }

    /** Like {@link #tokenOf(String)}, for a request's token. Hashes it only if the connection has not presented it. */
    public Optional<Token> tokenOf(HttpServerRequest request) {
        String header = Objects.requireNonNullElse(request.getHeader(HttpHeaders.AUTHORIZATION), "");
        Optional<Token> cached = AccessFilter.cachedToken(request, header, tokens());
        return cached.isPresent() ? cached : tokenOf(AccessFilter.bearerToken(header));
    }

    /**
     * Whether a request that has passed the filter's rule for administrators has such a token. While authentication is off,
     * the filter passes every request, and only the token files can tell.
     */
    public boolean isOfAdmin(HttpServerRequest request) {
        String header = Objects.requireNonNullElse(request.getHeader(HttpHeaders.AUTHORIZATION), "");
        return on
                || tokens().find(AccessFilter.bearerToken(header))
                        .filter(Token::isAdmin)
                        .isPresent();
    }

    /** Looks up a token only among the verified logins. */
    public Optional<Token> loginOf(String text) {
        return logins.isPresent() ? logins.get().find(text) : Optional.empty();
    }

    /** The logins by Kubernetes, an OIDC provider or certificates; empty unless they are configured. */
    public Optional<Logins> logins() {
        return logins;
    }

    /** Whether the token files and the file {@code access} are still being reloaded. Part of the liveness check. */
    public boolean reloadsRights() {
        return reloadsRights(System.nanoTime());
    }

    boolean reloadsRights(long nowNanos) {
        return Stream.concat(files.map(TokenFiles::lastReload).stream(), logins.map(Logins::lastReload).stream())
                .noneMatch(last -> last.isOverdue(nowNanos));
    }

    /** Problems of this process with its certificates, logins and peers, for the warnings in the cluster's status. */
    public List<String> warnings() {
        return Stream.of(
                        certificates().map(Certificates::warnings).orElse(List.of()),
                        reloadsRights() ? List.<String>of() : List.of(STALLED_RELOAD),
                        logins.map(Logins::warnings).orElse(List.of()),
                        peers.senders().warnings())
                .flatMap(List::stream)
                .limit(Limits.WARNINGS_MAX)
                .toList();
    }

    /** Returns the rate limiter for failed logins, for ports whose requests bypass the HTTP {@link #filter}. */
    public Authenticator authenticator() {
        return authenticator;
    }

    /**
     * Returns the permissions of a client certificate with this common name (CN): those of the {@linkplain
     * TokenTable#named token with that name}, or else those of its line in the file {@code access}. They may be none.
     */
    public Token tokenNamed(String name) {
        Token token = tokens().named(name);
        return token.hasGrants() || logins.isEmpty() ? token : logins.get().ofCertificate(name);
    }

    /** The tokens that clients can present, and the names that can log in; empty if authentication is off. */
    public List<Token> clientTokens() {
        Stream<Token> ofLogins = logins.stream().flatMap(known -> known.tokens().stream());
        return on ? Stream.concat(tokens().ofClients().stream(), ofLogins).toList() : List.of();
    }

    /** Creates the access filter of this process. The caller must register it as the first route. */
    public AccessFilter filter(Rules rules, Origins origins) {
        return new AccessFilter(
                on ? Optional.of(this::tokens) : Optional.empty(),
                logins,
                certificates.isPresent(),
                rules,
                authenticator,
                origins,
                peers);
    }

    private TokenTable tokens() {
        return files.map(TokenFiles::tokens).orElse(TokenTable.EMPTY);
    }

    /** Adds the peer token to a request to another process of the cluster, replacing any client token. */
    public void sign(MultiMap headers) {
        if (files.isPresent()) {
            headers.set(HttpHeaders.AUTHORIZATION, "Bearer " + files.get().peerToken());
        }
    }

    /**
     * Adds the peer token to a request, and enables TLS if this process has certificates. Call it last: a later
     * {@code setHeaders} or {@code setSsl} on the request would undo these changes.
     */
    public RequestOptions sign(RequestOptions request) {
        MultiMap headers = request.getHeaders() == null ? MultiMap.caseInsensitiveMultiMap() : request.getHeaders();
        sign(headers);
        return request.setHeaders(headers).setSsl(certificates.isPresent());
    }

    /** The hash of the peer token, which authenticates this process on the Raft port; empty without tokens. */
    public String peerProof() {
        return files.map(known -> TokenTable.proof(known.peerToken())).orElse("");
    }

    /** Whether a process may use the Raft port, given the hash of the peer token that it sent ({@link #peerProof}). */
    public boolean acceptsPeer(String proof) {
        return !on || tokens().isPeerProof(proof);
    }

    /**
     * Returns the rules for HTTP requests between stores and coordinators, such as refusing a request that carries
     * another cluster's id. {@link #request}, {@link #exchange} and the {@link #filter} apply them.
     */
    public PeerRules peers() {
        return peers;
    }

    /** Creates an HTTP client for calls to peers. With TLS, it presents this process's certificate. */
    public HttpClient client(Vertx vertx, HttpClientOptions options) {
        return vertx.createHttpClient(
                certificates.map(known -> known.client(options)).orElse(options));
    }

    /**
     * Opens a request to another process of the cluster, with the {@linkplain #sign(RequestOptions) peer token} and
     * following the {@link PeerRules}.
     *
     * <p>Must be called on an event loop. Other threads must use {@link #exchange}, since a fast response could arrive
     * before they have attached their handlers.
     *
     * @return a future that fails if the peer is unreachable or the client is closed
     */
    public Future<HttpClientRequest> request(HttpClient client, RequestOptions request) {
        return peers.open(client, sign(request), Function.identity());
    }

    /**
     * Sends a request to a peer as {@link #request} does, and reads the whole response. Thread-safe.
     *
     * @param body the request body; may be empty
     */
    public Future<HttpAnswer> exchange(HttpClient client, RequestOptions request, Buffer body) {
        return peers.open(client, sign(request), open -> HttpAnswer.of(open, body));
    }

    /** The certificates of this process; empty without TLS. */
    public Optional<Certificates> certificates() {
        return certificates;
    }

    /** The URL scheme for calls to peers: {@code http://} or {@code https://}. */
    public String scheme() {
        return certificates.isPresent() ? "https://" : "http://";
    }

    @Override
    public void close() {
        files.ifPresent(TokenFiles::close);
        logins.ifPresent(Logins::close);
        certificates.ifPresent(Certificates::close);
    }

    private static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException unknown) {
            return false;
        }
    }
}
