package dev.ashlar.access;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.RequestOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.ashlar.access.filter.AccessFilter;
import dev.ashlar.access.filter.Authenticator;
import dev.ashlar.access.filter.Origins;
import dev.ashlar.access.filter.Rules;
import dev.ashlar.access.peer.PeerRules;
import dev.ashlar.access.tls.Certificates;
import dev.ashlar.access.token.BadTokenFileException;
import dev.ashlar.access.token.Token;
import dev.ashlar.access.token.TokenFiles;
import dev.ashlar.access.token.TokenTable;
import dev.ashlar.common.disk.StartRefusedException;
import dev.ashlar.common.dns.Names;

/**
 * Whether this process asks for tokens, and what it shows to the others.
 *
 * <ol>
 *   <li>{@code on}, or a file of tokens and {@code auto}: it asks.
 *   <li>{@code off}: it asks for none, and warns when it can be reached from other machines. With the files it shows
 *       the token of the processes all the same, so that those which ask for tokens already trust it: the step before
 *       {@code on} in a cluster that must not stop.
 *   <li>{@code auto} without a file: it asks for none when it is bound to the loopback alone; else it does not start.
 *   <li>With settings that cannot be used no token is valid, until {@link #check} ends the start.
 * </ol>
 *
 * <p>Any thread.
 */
public final class Access implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Access.class);
    private static final int FORMAT_WITH_PEER_PROOFS = 3;

    private final boolean on;
    private final Optional<TokenFiles> files;
    private final Optional<Certificates> certificates;
    private final String problem;
    private final PeerRules peers = new PeerRules(Names.ofProcess());
    private final Authenticator authenticator = new Authenticator();

    private Access(boolean on, Optional<TokenFiles> files, Optional<Certificates> certificates, String problem) {
        this.on = on;
        this.files = files;
        this.certificates = certificates;
        this.problem = problem;
    }

    /**
     * With the certificates of a directory, or without any. Never fails: see {@link #check}.
     *
     * @param tlsDir with {@code tls.crt}, {@code tls.key} and {@code ca.crt}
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
     * Decides and reads the files. Never fails: see {@link #check}.
     *
     * @param setting {@code on}, {@code off} or {@code auto}
     * @param tokensFile the tokens of clients
     * @param peerTokenFile what the processes of the cluster show to each other
     * @param httpHost the address that the API is bound to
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
     * To be called before anything else of the start.
     *
     * @throws StartRefusedException when the settings cannot be used
     */
    public void check() {
        if (!problem.isEmpty()) {
            throw new StartRefusedException(problem);
        }
    }

    /** Whether this process asks for tokens. */
    public boolean isOn() {
        return on;
    }

    /** Whose token a text is, without the throttle; empty when it is not valid. */
    public Optional<Token> tokenOf(String text) {
        return on ? tokens().find(text) : Optional.of(Token.ANYONE);
    }

    /** The login throttle, for a port without the {@link #filter}. */
    public Authenticator authenticator() {
        return authenticator;
    }

    /** The token with the name in a client's certificate; see {@link TokenTable#named}. */
    public Token tokenNamed(String name) {
        return tokens().named(name);
    }

    /** The tokens that clients can present; none if this process requires none. */
    public List<Token> clientTokens() {
        return on ? tokens().ofClients() : List.of();
    }

    /** The access filter of this process; to be made its first route. */
    public AccessFilter filter(Rules rules, Origins origins) {
        return new AccessFilter(
                on ? Optional.of(this::tokens) : Optional.empty(),
                certificates.isPresent(),
                rules,
                authenticator,
                origins,
                peers);
    }

    private TokenTable tokens() {
        return files.map(TokenFiles::tokens).orElse(TokenTable.EMPTY);
    }

    /** Shows, in a request to another process of the cluster, that this is one too. Replaces the token of a client. */
    public void sign(MultiMap headers) {
        if (files.isPresent()) {
            headers.set(HttpHeaders.AUTHORIZATION, "Bearer " + files.get().peerToken());
        }
    }

    /** As {@link #sign(MultiMap)}, over TLS when this process has certificates. To be called last. */
    public RequestOptions sign(RequestOptions request) {
        MultiMap headers = request.getHeaders() == null ? MultiMap.caseInsensitiveMultiMap() : request.getHeaders();
        sign(headers);
        return request.setHeaders(headers).setSsl(certificates.isPresent());
    }

    /** What shows on the Raft port that this is a process of the cluster; empty without tokens. */
    public String peerProof() {
        return files.map(known -> TokenTable.proof(known.peerToken())).orElse("");
    }

    /**
     * Whether a process may use the Raft port with its {@link #peerProof}. Versions before data format 3 show none, so none is
     * needed until the cluster is finalized.
     *
     * @param dataFormat the format at which the cluster is finalized
     */
    public boolean acceptsPeer(String proof, int dataFormat) {
        return !on || dataFormat < FORMAT_WITH_PEER_PROOFS || tokens().isPeerProof(proof);
    }

    /** The rules that {@link #request}, {@link #exchange} and the {@link #filter} follow. */
    public PeerRules peers() {
        return peers;
    }

    /** A client for the other processes, which shows them the certificate of this one. */
    public HttpClient client(Vertx vertx, HttpClientOptions options) {
        return vertx.createHttpClient(
                certificates.map(known -> known.client(options)).orElse(options));
    }

    /**
     * A request to another process of the cluster, {@linkplain #sign(RequestOptions) signed}, by the {@link PeerRules}.
     *
     * <p>On an event loop. Other threads must {@link #exchange}: they could be too late for a response that is there at
     * once.
     *
     * @return fails when the other process cannot be reached, and when the client is closed
     */
    public Future<HttpClientRequest> request(HttpClient client, RequestOptions request) {
        return peers.open(client, sign(request), Function.identity());
    }

    /**
     * As {@link #request}, and sends it and reads the whole response. Any thread.
     *
     * @param body empty for none
     */
    public Future<HttpAnswer> exchange(HttpClient client, RequestOptions request, Buffer body) {
        return peers.open(client, sign(request), open -> HttpAnswer.of(open, body));
    }

    /** The certificates of this process; empty without TLS. */
    public Optional<Certificates> certificates() {
        return certificates;
    }

    /** How the processes of the cluster are called: {@code http://} or {@code https://}. */
    public String scheme() {
        return certificates.isPresent() ? "https://" : "http://";
    }

    @Override
    public void close() {
        files.ifPresent(TokenFiles::close);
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
