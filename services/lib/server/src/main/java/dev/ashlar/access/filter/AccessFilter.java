package dev.ashlar.access.filter;

import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.RoutingContext;

import dev.ashlar.access.answer.CacheHeaders;
import dev.ashlar.access.answer.ProblemAnswer;
import dev.ashlar.access.login.Logins;
import dev.ashlar.access.login.Verdict;
import dev.ashlar.access.peer.PeerRules;
import dev.ashlar.access.token.Token;
import dev.ashlar.access.token.TokenTable;
import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

/**
 * Authenticates and authorizes every HTTP request before it reaches a route.
 *
 * <ol>
 *   <li>A request for another cluster is refused ({@link PeerRules}), before its token can count as a failed login.
 *   <li>With authentication off, every request passes, except writes by web pages of other {@link Origins}. The process
 *       is then bound to a loopback address, or the operator has turned authentication off explicitly.
 *   <li>A request that needs no permission passes without a token.
 *   <li>A JWT that is seen for the first time is {@linkplain Logins#verify verified} on another thread. Quarkus keeps
 *       the request's body paused until a route reads it.
 *   <li>A missing or invalid token gets 401. After too many invalid tokens, the client's address gets 429.
 *   <li>A token that lacks the permission which the {@link Rules} require gets 403.
 *   <li>With mutual TLS between the processes, a peer must also have presented a certificate.
 * </ol>
 *
 * <p>Runs on event loops and never blocks. Token secrets are never logged.
 */
public final class AccessFilter {
    /** Route order that places the access filter before every other route. */
    public static final int ORDER = Integer.MIN_VALUE;

    private static final long RECHECK_MS = 1_000;
    private static final String KEYS = "/v1/kv/";
    private static final String TTLS = "/v1/ttl/";
    private static final String LOCKS = "/v1/locks/";
    private static final Permission PEER = new Permission.Peer();
    private static final AttributeKey<CachedCredential> ACCEPTED = AttributeKey.valueOf("ashlar.accepted");
    private static final String SCHEME = "Bearer ";
    private static final int STATIC_TOKEN_CHARS_MAX = 512;

    private final Optional<Supplier<TokenTable>> tokens;
    private final Optional<Logins> logins;
    private final boolean peersShowCertificates;
    private final Rules rules;
    private final Authenticator authenticator;
    private final Origins origins;
    private final PeerRules peers;
    private final LongAdder withoutToken = new LongAdder();
    private final LongAdder forbidden = new LongAdder();

    /**
     * Creates the filter. The caller must register {@link #handle} as the first route.
     *
     * @param tokens supplies the valid tokens for each request; an empty {@code Optional} if authentication is off
     * @param peersShowCertificates whether a peer must present a certificate in its TLS handshake
     * @param origins the web origins that may send writes with a login, or while authentication is off
     */
    public AccessFilter(
            Optional<Supplier<TokenTable>> tokens,
            Optional<Logins> logins,
            boolean peersShowCertificates,
            Rules rules,
            Authenticator authenticator,
            Origins origins,
            PeerRules peers) {
        this.tokens = tokens;
        this.logins = logins;
        this.peersShowCertificates = peersShowCertificates;
        this.rules = rules;
        this.authenticator = authenticator;
        this.origins = origins;
        this.peers = peers;
    }

    /**
     * Checks a permission for a route that finds its keys in the request body. The token is looked up again, since it
     * may have been revoked while the body was arriving. Must be called on the request's event loop.
     *
     * @throws ApiException {@code forbidden}; {@code unauthenticated} if the token has been revoked
     */
    public void require(HttpServerRequest request, Permission need) {
        if (!permits(request, need)) {
            throw lacks(currentToken(request, tokens.orElseThrow().get()).orElse(Token.NOBODY), need);
        }
    }

    /**
     * Whether the request's token has a permission, for routes that filter their results instead of failing. Must be
     * called on the request's event loop.
     *
     * @throws ApiException {@code unauthenticated} if the token has been revoked
     */
    public boolean permits(HttpServerRequest request, Permission need) {
        return tokens.isEmpty()
                || need.isMetBy(currentToken(request, tokens.get().get()).orElseThrow(AccessFilter::tokenRevoked));
    }

    /**
     * Fast-path authorization for a request that does not come from a browser. Returns true if authentication is off,
     * or if the token has the permission, and is a verified login or has already authenticated this connection.
     * False is not a refusal: the request must then go through {@link #handle}.
     */
    public boolean passesAgain(Channel channel, Optional<String> authorization, Permission need) {
        if (tokens.isEmpty()) {
            return true;
        }
        Optional<Token> login = authorization.isPresent() ? loginOf(authorization.get()) : Optional.empty();
        if (login.isPresent()) {
            return need.isMetBy(login.get());
        }
        CachedCredential before = channel.attr(ACCEPTED).get();
        return before != null
                && authorization.isPresent()
                && before.matches(tokens.get().get().edition(), authorization.get())
                && !before.token().isPeer()
                && need.isMetBy(before.token());
    }

    /**
     * Whether an accepted request came from another process of the cluster. With authentication off, every sender
     * counts as a peer.
     */
    public static boolean isPeer(HttpServerRequest request) {
        if (request.connection() instanceof ConnectionBase connection) {
            CachedCredential accepted = connection.channel().attr(ACCEPTED).get();
            return accepted == null || accepted.token().isPeer();
        }
        return false;
    }

    /**
     * Returns the request's token, or empty if it is no longer valid. A static token is cached on the connection, which
     * serves one request at a time, and is looked up again when the header or the token table changes.
     */
    private Optional<Token> currentToken(HttpServerRequest request, TokenTable table) {
        String header = request.getHeader(HttpHeaders.AUTHORIZATION);
        if (header == null) {
            return Optional.empty();
        }
        Optional<Token> login = loginOf(header);
        if (login.isPresent()) {
            return login;
        }
        Optional<Token> cached = cachedToken(request, header, table);
        if (cached.isPresent()) {
            return cached;
        }
        Optional<Token> token = find(table, header);
        token.ifPresent(found -> cacheCredential(request, new CachedCredential(table.edition(), header, found)));
        return token;
    }

    /** Returns the static token of this header, if it is the last one that the request's connection has presented. */
    public static Optional<Token> cachedToken(HttpServerRequest request, String header, TokenTable table) {
        CachedCredential accepted = request.connection() instanceof ConnectionBase connection
                ? connection.channel().attr(ACCEPTED).get()
                : null;
        return accepted != null && accepted.matches(table.edition(), header)
                ? Optional.of(accepted.token())
                : Optional.empty();
    }

    private static ApiException tokenRevoked() {
        return new ApiException(ErrorCode.UNAUTHENTICATED, "the token is no longer valid");
    }

    Optional<Logins> logins() {
        return logins;
    }

    /** Number of requests refused with 401 since the process started. */
    public long unauthenticated() {
        return withoutToken.sum() + authenticator.invalid();
    }

    /** Number of requests refused with 403 since the process started. */
    public long forbidden() {
        return forbidden.sum();
    }

    /** Number of requests refused with 429 because their address had sent too many invalid tokens. */
    public long slowed() {
        return authenticator.throttled();
    }

    /** Checks a request, and either passes it to the next route or sends an error response. */
    public void handle(RoutingContext routing) {
        HttpServerRequest request = routing.request();
        CacheHeaders.set(request.response());
        try {
            peers.admit(request);
            requireSingleHost(request);
            String path = path(routing);
            if (tokens.isPresent()) {
                if (!check(request, path, tokens.get().get())) {
                    verify(routing, path);
                    return;
                }
            } else if (peersShowCertificates && isInternal(path) && !hasClientCertificate(request)) {
                throw forbidden(PEER);
            } else {
                // Authentication is off, so refuse cross-origin writes from browsers, to prevent request forgery.
                origins.check(request, false);
            }
            routing.next();
        } catch (ApiException refused) {
            refuse(routing, refused);
        }
    }

    /**
     * Refuses a request with several {@code Host} headers, since a proxy may have routed it by a different one (RFC
     * 9112, section 3.2).
     */
    private static void requireSingleHost(HttpServerRequest request) {
        if (request.headers().getAll(HttpHeaders.HOST).size() > 1) {
            throw new ApiException(ErrorCode.INVALID_ARGUMENT, "the request has more than one Host header");
        }
    }

    /**
     * Returns the request path to authorize. The filter and the routes must see the same path, or access control could
     * be bypassed. Paths are normalized, except those of keys and locks, whose names may contain {@code //} and
     * {@code ..}. A path such as {@code /v1/locks/../txn} is refused, since it would be authorized as a lock but could
     * be routed to another endpoint. That cannot happen below {@code /v1/kv/} and {@code /v1/ttl/}, because the key
     * route runs first and handles all those paths. Any other path with a semicolon is refused, since Quarkus drops {@code ;x} from a segment
     * before it routes.
     *
     * @throws ApiException {@code invalid_argument} if the raw and the normalized path belong to different routes
     */
    public static String path(RoutingContext routing) {
        String raw = routing.request().path();
        if (raw != null
                && (KeyspacePath.plain(raw).startsWith(KEYS)
                        || KeyspacePath.plain(raw).startsWith(TTLS))) {
            return raw;
        }
        String normalized = normalized(routing);
        if (raw == null || !KeyspacePath.plain(raw).startsWith(LOCKS)) {
            if (normalized.indexOf(';') >= 0) {
                throw new ApiException(ErrorCode.INVALID_ARGUMENT, "this path cannot contain ';'");
            }
            return normalized;
        }
        if (KeyspacePath.plain(normalized).startsWith(LOCKS)) {
            return raw;
        }
        throw new ApiException(
                ErrorCode.INVALID_ARGUMENT,
                "the path leads out of " + LOCKS + "; in the name of a lock write the '/' behind '..' as %2F");
    }

    private static String normalized(RoutingContext routing) {
        try {
            return routing.normalizedPath();
        } catch (IllegalArgumentException badEscape) {
            throw new ApiException(
                    ErrorCode.INVALID_ARGUMENT,
                    "the path has a '%' that is not followed by two hexadecimal digits; write %25 for a '%' that is meant");
        }
    }

    /** Throws unless the request is authorized. Returns false if its token must be verified first. */
    private boolean check(HttpServerRequest request, String path, TokenTable table) {
        String header = request.getHeader(HttpHeaders.AUTHORIZATION);
        if (header == null) {
            if (need(request, path) instanceof Permission.Nothing) {
                cacheCredential(request, CachedCredential.NO_TOKEN);
                return true;
            }
            withoutToken.increment();
            throw new ApiException(ErrorCode.UNAUTHENTICATED, "there is no token: send Authorization: Bearer <token>");
        }
        Optional<Token> login = loginOf(header);
        if (login.isPresent()) {
            permitLogin(request, path, login.get());
            return true;
        }
        Optional<Token> cached = cachedToken(request, header, table);
        if (cached.isPresent()) {
            permit(request, path, cached.get());
            return true;
        }
        Optional<Token> found = find(table, header);
        if (found.isEmpty() && logins.isPresent() && Logins.isJwt(bearerToken(header))) {
            return false;
        }
        Token token = authenticator.authenticate(address(request), found);
        permit(request, path, token);
        cacheCredential(request, new CachedCredential(table.edition(), header, token));
        return true;
    }

    /** Verifies the request's token, and then passes the request to the next route or sends an error response. */
    private void verify(RoutingContext routing, String path) {
        HttpServerRequest request = routing.request();
        String text = bearerToken(request.getHeader(HttpHeaders.AUTHORIZATION));
        String address = address(request);
        cacheCredential(request, CachedCredential.NO_TOKEN);
        logins.orElseThrow().verify(text, address).onSuccess(refusal -> {
            try {
                if (refusal.isPresent()) {
                    throw counted(refusal.get(), address);
                }
                permitLogin(request, path, logins.get().find(text).orElseThrow(AccessFilter::tokenRevoked));
                // Later routes release what they reserve when the connection closes, which would not happen again.
                if (!request.response().closed()) {
                    routing.next();
                }
            } catch (ApiException refused) {
                refuse(routing, refused);
            }
        });
    }

    private ApiException counted(Verdict.Refusal refusal, String address) {
        switch (refusal.reason()) {
            case EXPIRED -> withoutToken.increment();
            case FORBIDDEN -> forbidden.increment();
            case INVALID, OVERLOADED, UNAVAILABLE -> {}
        }
        return authenticator.refuse(address, refusal);
    }

    private void permitLogin(HttpServerRequest request, String path, Token token) {
        cacheCredential(request, CachedCredential.NO_TOKEN);
        origins.check(request, true);
        if (!token.hasGrants() && !(need(request, path) instanceof Permission.Nothing)) {
            forbidden.increment();
            throw withoutLine(token);
        }
        permit(request, path, token);
    }

    private static ApiException withoutLine(Token token) {
        return new ApiException(
                ErrorCode.FORBIDDEN,
                token.name() + " has logged in, but has no line in the file access; ask for a commit that adds one"
                        + token.hint());
    }

    private static ApiException lacks(Token token, Permission need) {
        return new ApiException(ErrorCode.FORBIDDEN, "this needs " + need.words() + token.hint());
    }

    private void permit(HttpServerRequest request, String path, Token token) {
        if (token.isPeer() && peersShowCertificates && !hasClientCertificate(request)) {
            throw forbidden(PEER);
        }
        if (!token.isAdmin() || isInternal(path)) {
            Permission need = need(request, path);
            if (!need.isMetBy(token)) {
                forbidden.increment();
                throw lacks(token, need);
            }
        }
    }

    /**
     * Authorizes a long-running response, such as a watch, again. Returns the error if its token has since been revoked
     * or has lost the permission, and empty otherwise. Must be called on the request's event loop.
     *
     * @param path the path that was authorized when the request arrived
     */
    public Optional<ApiException> refusalNow(HttpServerRequest request, String path) {
        if (tokens.isEmpty()) {
            return Optional.empty();
        }
        Permission need = need(request, path);
        if (need instanceof Permission.Nothing) {
            return Optional.empty();
        }
        Optional<Token> shown = currentToken(request, tokens.get().get());
        if (shown.isEmpty()) {
            return Optional.of(tokenRevoked());
        }
        if (!shown.get().hasGrants()) {
            return Optional.of(withoutLine(shown.get()));
        }
        boolean permitted = shown.get().isAdmin() && !isInternal(path) || need.isMetBy(shown.get());
        return permitted
                ? Optional.empty()
                : Optional.of(new ApiException(ErrorCode.FORBIDDEN, "this request now requires " + need.words()));
    }

    /**
     * Ends a request of unlimited duration with its token, also while its client stalls. Repeats {@link #refusalNow} until
     * the response has ended, and passes the first refusal to {@code end}. Must be called on the request's event loop.
     */
    public void onRevocation(HttpServerRequest request, String path, Consumer<ApiException> end) {
        if (tokens.isEmpty()) {
            return;
        }
        Vertx.currentContext().owner().setTimer(RECHECK_MS, _ -> {
            if (!request.response().ended() && !request.response().closed()) {
                refusalNow(request, path).ifPresentOrElse(end, () -> onRevocation(request, path, end));
            }
        });
    }

    private static void cacheCredential(HttpServerRequest request, CachedCredential shown) {
        if (request.connection() instanceof ConnectionBase connection) {
            connection.channel().attr(ACCEPTED).set(shown);
        }
    }

    private Permission need(HttpServerRequest request, String path) {
        // Internal routes always require the peer token, so that no rule can open them by mistake.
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
        String text = header.length() <= SCHEME.length() + STATIC_TOKEN_CHARS_MAX ? bearerToken(header) : "";
        return text.isEmpty() ? Optional.empty() : table.find(text);
    }

    private Optional<Token> loginOf(String header) {
        return logins.isPresent() ? logins.get().find(header.stripTrailing(), tokenStart(header)) : Optional.empty();
    }

    /** Returns the token in an {@code Authorization} header, or an empty string if its scheme is not {@code Bearer}. */
    public static String bearerToken(String header) {
        return header.substring(tokenStart(header)).stripTrailing();
    }

    private static int tokenStart(String header) {
        int start = header.regionMatches(true, 0, SCHEME, 0, SCHEME.length()) ? SCHEME.length() : header.length();
        while (start < header.length() && Character.isWhitespace(header.charAt(start))) {
            start++;
        }
        return start;
    }

    private static boolean hasClientCertificate(HttpServerRequest request) {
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

    /** Sends an error response, and discards any unread request body. */
    public static void refuse(RoutingContext routing, ApiException problem) {
        ProblemAnswer.discardBody(routing.vertx(), routing.request());
        ProblemAnswer.send(routing.request(), problem);
    }
}
