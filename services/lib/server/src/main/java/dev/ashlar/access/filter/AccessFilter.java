package dev.ashlar.access.filter;

import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.RoutingContext;

import dev.ashlar.access.answer.CacheHeaders;
import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.access.peer.PeerRules;
import dev.ashlar.access.token.Token;
import dev.ashlar.access.token.TokenTable;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

/**
 * In front of all routes: nothing is served that has not passed here.
 *
 * <ol>
 *   <li>A request for another cluster is refused ({@link PeerRules}), before its token can count as a failed login.
 *   <li>A process that asks for no tokens lets everything pass but changes by pages of other {@link Origins}; its
 *       address is the loopback, or somebody said so by name.
 *   <li>What needs nothing passes.
 *   <li>No token, or one that is not valid: 401. Too many of those from one address: 429, whatever it shows.
 *   <li>The token does not permit what the {@link Rules} say that is needed: 403.
 *   <li>With certificates between the processes, a peer must have shown one too.
 * </ol>
 *
 * <p>On event loops; never blocks. The text of a token is not logged; {@link CachedCredential} keeps it.
 */
public final class AccessFilter {
    /** Before every other route. */
    public static final int ORDER = Integer.MIN_VALUE;

    private static final String KEYS = "/v1/kv/";
    private static final String LOCKS = "/v1/locks/";
    private static final Permission PEER = new Permission.Peer();
    private static final AttributeKey<CachedCredential> ACCEPTED = AttributeKey.valueOf("ashlar.accepted");
    private static final String SCHEME = "Bearer ";
    private static final int TOKEN_CHARS_MAX = 512;

    private final Optional<Supplier<TokenTable>> tokens;
    private final boolean peersShowCertificates;
    private final Rules rules;
    private final Authenticator authenticator;
    private final Origins origins;
    private final PeerRules peers;
    private final LongAdder withoutToken = new LongAdder();
    private final LongAdder forbidden = new LongAdder();

    /**
     * Lets nothing pass yet: {@link #handle} is to be made the first route.
     *
     * @param tokens the valid ones, asked for each request; empty when this process asks for none
     * @param peersShowCertificates whether a peer must have shown a certificate in its TLS handshake
     * @param origins whose pages may change something while no tokens are asked for
     */
    public AccessFilter(
            Optional<Supplier<TokenTable>> tokens,
            boolean peersShowCertificates,
            Rules rules,
            Authenticator authenticator,
            Origins origins,
            PeerRules peers) {
        this.tokens = tokens;
        this.peersShowCertificates = peersShowCertificates;
        this.rules = rules;
        this.authenticator = authenticator;
        this.origins = origins;
        this.peers = peers;
    }

    /**
     * For routes that find keys in their body: refuses what the token of the request does not permit. A body may take
     * longer than its token is valid, so what counts is what the token permits now. On the event loop of the request.
     *
     * @throws ApiException {@code forbidden}; {@code unauthenticated} when the token is gone
     */
    public void require(HttpServerRequest request, Permission need) {
        if (!permits(request, need)) {
            throw new ApiException(ErrorCode.FORBIDDEN, "this needs " + need.words());
        }
    }

    /**
     * Whether the token of a request permits something, for routes that leave out what it does not. On the event loop of
     * the request.
     *
     * @throws ApiException {@code unauthenticated} when the token is gone
     */
    public boolean permits(HttpServerRequest request, Permission need) {
        return tokens.isEmpty()
                || need.isMetBy(tokenNow(request, tokens.get().get()).orElseThrow(AccessFilter::gone));
    }

    /**
     * Whether a request that comes from no web page would surely pass: its connection has passed with the same token of a client
     * before, and the token permits this. False decides nothing: the request must then come through {@link #handle}.
     */
    public boolean passesAgain(Channel channel, Optional<String> authorization, Permission need) {
        if (tokens.isEmpty()) {
            return true;
        }
        CachedCredential before = channel.attr(ACCEPTED).get();
        return before != null
                && authorization.isPresent()
                && before.isAgain(tokens.get().get().edition(), authorization.get())
                && !before.token().isPeer()
                && need.isMetBy(before.token());
    }

    /**
     * Whether another process of the cluster sent a request that has passed; anybody may have while no tokens are asked
     * for.
     */
    public static boolean isPeer(HttpServerRequest request) {
        if (request.connection() instanceof ConnectionBase connection) {
            CachedCredential accepted = connection.channel().attr(ACCEPTED).get();
            return accepted == null || accepted.token().isPeer();
        }
        return false;
    }

    /**
     * Whose token a request shows, by what is valid now; empty when it is gone. A connection has one request at a time,
     * so what was found stands at the connection, and is looked up again only when the valid tokens have changed.
     */
    private static Optional<Token> tokenNow(HttpServerRequest request, TokenTable table) {
        String header = request.getHeader(HttpHeaders.AUTHORIZATION);
        if (header == null) {
            return Optional.empty();
        }
        if (request.connection() instanceof ConnectionBase connection) {
            CachedCredential accepted = connection.channel().attr(ACCEPTED).get();
            if (accepted != null && accepted.isAgain(table.edition(), header)) {
                return Optional.of(accepted.token());
            }
        }
        Optional<Token> token = find(table, header);
        token.ifPresent(found -> noteAccepted(request, new CachedCredential(table.edition(), header, found)));
        return token;
    }

    private static ApiException gone() {
        return new ApiException(ErrorCode.UNAUTHENTICATED, "the token is no longer valid");
    }

    /** Requests refused with 401 since the start. */
    public long unauthenticated() {
        return withoutToken.sum() + authenticator.invalid();
    }

    /** Requests refused with 403 since the start. */
    public long forbidden() {
        return forbidden.sum();
    }

    /** Requests refused with 429 since too many tokens were tried. */
    public long slowed() {
        return authenticator.throttled();
    }

    /** The first route. */
    public void handle(RoutingContext routing) {
        HttpServerRequest request = routing.request();
        CacheHeaders.set(request.response());
        try {
            peers.admit(request);
            oneHost(request);
            String path = path(routing);
            if (tokens.isPresent()) {
                check(request, path, tokens.get().get());
            } else if (peersShowCertificates && isInternal(path) && !showsCertificate(request)) {
                throw forbidden(PEER);
            } else {
                // A page has no token of this cluster; where none is asked for, its browser is all that can tell it
                // apart.
                origins.check(request);
            }
            routing.next();
        } catch (ApiException refused) {
            refuse(routing, refused);
        }
    }

    /** Refuses a request with two hosts: a proxy in front may have gone by the other one (RFC 9112, section 3.2). */
    private static void oneHost(HttpServerRequest request) {
        if (request.headers().getAll(HttpHeaders.HOST).size() > 1) {
            throw new ApiException(ErrorCode.INVALID_ARGUMENT, "the request has more than one Host header");
        }
    }

    /**
     * The path as the routes will see it: folded, but for keys and the names of locks, in which {@code //} and
     * {@code ..} are like any other characters. A path that is checked in one spelling and served in another would be a
     * hole: the name of a lock that leads out of the locks when it is folded is refused. (Keys are never folded: their
     * route is the first one behind this, and takes whatever begins like a key.)
     *
     * @throws ApiException {@code invalid_argument} when the two spellings are different routes
     */
    private static String path(RoutingContext routing) {
        String raw = routing.request().path();
        if (raw != null && KeyspacePath.plain(raw).startsWith(KEYS)) {
            return raw;
        }
        String folded = folded(routing);
        if (raw == null || !raw.startsWith(LOCKS)) {
            return folded;
        }
        if (folded.startsWith(LOCKS)) {
            return raw;
        }
        throw new ApiException(
                ErrorCode.INVALID_ARGUMENT,
                "the path leads out of " + LOCKS + "; in the name of a lock write the '/' behind '..' as %2F");
    }

    private static String folded(RoutingContext routing) {
        try {
            return routing.normalizedPath();
        } catch (IllegalArgumentException badEscape) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "the path has a '%' that is not followed by two hexadecimal digits; write %25 for a '%' that is meant");
        }
    }

    private void check(HttpServerRequest request, String path, TokenTable table) {
        String header = request.getHeader(HttpHeaders.AUTHORIZATION);
        if (header == null) {
            if (need(request, path) instanceof Permission.Nothing) {
                noteAccepted(request, CachedCredential.NOTHING);
                return;
            }
            withoutToken.increment();
            throw new ApiException(ErrorCode.UNAUTHENTICATED, "there is no token: send Authorization: Bearer <token>");
        }
        CachedCredential before = request.connection() instanceof ConnectionBase connection
                ? connection.channel().attr(ACCEPTED).get()
                : null;
        if (before != null && before.isAgain(table.edition(), header)) {
            permit(request, path, before.token());
            return;
        }
        Token token = authenticator.authenticate(address(request), find(table, header));
        permit(request, path, token);
        noteAccepted(request, new CachedCredential(table.edition(), header, token));
    }

    private void permit(HttpServerRequest request, String path, Token token) {
        if (token.isPeer() && peersShowCertificates && !showsCertificate(request)) {
            throw forbidden(PEER);
        }
        if (!token.isAdmin() || isInternal(path)) {
            Permission need = need(request, path);
            if (!need.isMetBy(token)) {
                throw forbidden(need);
            }
        }
    }

    /**
     * Asks once more, for a response that lasts: why its request would be refused now, since its token is gone or
     * permits less. Empty when it would pass. On its event loop.
     *
     * @param path as it was checked when the request came
     */
    public Optional<ApiException> refusalNow(HttpServerRequest request, String path) {
        if (tokens.isEmpty()) {
            return Optional.empty();
        }
        Permission need = need(request, path);
        if (need instanceof Permission.Nothing) {
            return Optional.empty();
        }
        Optional<Token> shown = tokenNow(request, tokens.get().get());
        if (shown.isEmpty()) {
            return Optional.of(gone());
        }
        boolean permitted = shown.get().isAdmin() && !isInternal(path) || need.isMetBy(shown.get());
        return permitted
                ? Optional.empty()
                : Optional.of(new ApiException(ErrorCode.FORBIDDEN, "this request now requires " + need.words()));
    }

    private static void noteAccepted(HttpServerRequest request, CachedCredential shown) {
        if (request.connection() instanceof ConnectionBase connection) {
            connection.channel().attr(ACCEPTED).set(shown);
        }
    }

    private Permission need(HttpServerRequest request, String path) {
        // What only processes of the cluster call is decided here, so that no rule can open it by mistake.
        if (isInternal(path)) {
            return PEER;
        }
        Optional<KeyspacePath> named = KeyspacePath.of(path);
        Permission need = rules.need(
                request.method().name(), named.isEmpty() ? path : named.get().plain(), request.query());
        return named.isEmpty() ? need : new Permission.InKeyspace(named.get().keyspace(), need);
    }

    private static boolean isInternal(String path) {
        return path.startsWith("/internal/");
    }

    private static Optional<Token> find(TokenTable table, String header) {
        boolean bearer = header.length() <= SCHEME.length() + TOKEN_CHARS_MAX
                && header.regionMatches(true, 0, SCHEME, 0, SCHEME.length());
        return bearer ? table.find(header.substring(SCHEME.length()).strip()) : Optional.empty();
    }

    private static boolean showsCertificate(HttpServerRequest request) {
        if (!request.isSSL()) {
            return false;
        }
        try {
            return !request.connection().peerCertificates().isEmpty();
        } catch (javax.net.ssl.SSLPeerUnverifiedException none) {
            return false;
        }
    }

    private static String address(HttpServerRequest request) {
        SocketAddress remote = request.connection().remoteAddress();
        return remote == null || remote.hostAddress() == null ? "" : remote.hostAddress();
    }

    private ApiException forbidden(Permission need) {
        forbidden.increment();
        return new ApiException(ErrorCode.FORBIDDEN, "this needs " + need.words());
    }

    /** Responds with a problem, whatever of the body has come. */
    public static void refuse(RoutingContext routing, ApiException problem) {
        ProblemAnswer.discardBody(routing.vertx(), routing.request());
        ProblemAnswer.send(routing.request(), problem);
    }
}
