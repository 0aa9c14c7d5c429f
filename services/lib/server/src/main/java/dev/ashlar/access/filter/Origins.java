package dev.ashlar.access.filter;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import io.vertx.core.net.SocketAddress;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.handler.CorsHandler;

import dev.ashlar.common.error.ApiException;
import dev.ashlar.common.error.ErrorCode;

/**
 * Cross-origin policy of the API. Browsers may call it from pages that this process serves and, through CORS, from the
 * configured origins.
 *
 * <p>A browser sends a page's simple requests to any server, and only hides the response. A foreign page has no static
 * token, so {@link #check} must prevent cross-site request forgery in two cases: with authentication off, and for
 * logins, since a proxy turns a person's cookie into a token. It relies on {@code Sec-Fetch-Site} and {@code Origin},
 * which only browsers send. To prevent DNS rebinding, a request over loopback must also name a loopback host. A
 * rebound page's reads have neither header, so a process without tokens that listens on loopback checks every {@code Host}.
 * Immutable.
 */
public final class Origins {
    private static final Set<HttpMethod> SAFE = Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS);
    private static final int PREFLIGHT_S = 600;
    private static final String FETCH_SITE = "sec-fetch-site";
    /** Matches an IPv4 loopback address, but not a host name that merely begins like one. */
    private static final Pattern LOOPBACK = Pattern.compile("127(\\.\\d{1,3}){3}");

    /** Hosts that no web site can have: addresses, names without a domain, and the domains of this machine and of Kubernetes. */
    private static final Pattern PRIVATE_HOST =
            Pattern.compile("[\\d.]*|\\[.*]|[^.]*|.*\\.(localhost|localdomain|svc|cluster\\.local)");

    private final Set<String> permitted;

    /** The domains that a request may name beside the {@link #PRIVATE_HOST private hosts}; empty if it may name any. */
    private final Optional<Set<String>> domains;

    private Origins(Set<String> permitted, Optional<Set<String>> domains) {
        this.permitted = permitted;
        this.domains = domains;
    }

    /**
     * Creates the policy for origins such as {@code https://app.example.com}. Entries that fail {@link #isOrigin} are
     * skipped here; the validation of settings refuses them at startup.
     */
    public static Origins of(Optional<List<String>> permitted) {
        return new Origins(
                permitted.orElse(List.of()).stream().filter(Origins::isOrigin).collect(Collectors.toUnmodifiableSet()),
                Optional.empty());
    }

    /**
     * Returns the policy for a process that listens on an address.
     *
     * @param ownHosts hosts or URLs by which the settings call this process
     */
    public Origins listeningOn(String address, boolean hasTokens, List<String> ownHosts) {
        if (hasTokens || !(isLoopback(address) || address.equalsIgnoreCase("localhost"))) {
            return this;
        }
        return new Origins(
                permitted,
                Optional.of(Stream.concat(permitted.stream(), ownHosts.stream())
                        .map(url -> hostOf(
                                url.strip().replaceFirst("^https?://", "").replaceFirst("/$", "")))
                        .collect(Collectors.toUnmodifiableSet())));
    }

    /** Whether {@link #permitsHost} refuses any host. */
    public boolean checksHost() {
        return domains.isPresent();
    }

    /** Whether a request may have this {@code Host}, which is null if absent. */
    public boolean permitsHost(String authority) {
        if (domains.isEmpty() || authority == null || authority.startsWith("127.0.0.1:")) {
            return true;
        }
        String host = hostOf(authority);
        return domains.get().contains(host) || PRIVATE_HOST.matcher(host).matches();
    }

    private static String hostOf(String authority) {
        int colon = authority.lastIndexOf(':');
        String host = colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority;
        return (host.endsWith(".") ? host.substring(0, host.length() - 1) : host).toLowerCase(Locale.ROOT);
    }

    /** Whether a string is a valid {@code Origin} header: scheme, host and optional port, without a path. */
    public static boolean isOrigin(String text) {
        return text.matches("https?://[a-z0-9.:\\[\\]-]+");
    }

    /** Registers the CORS handler. Call it before registering the access filter: preflight requests carry no token. */
    public void register(Router router) {
        if (permitted.isEmpty()) {
            return;
        }
        CorsHandler cors = CorsHandler.create()
                .addOrigins(List.copyOf(permitted))
                .allowedMethods(
                        Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.PUT, HttpMethod.POST, HttpMethod.DELETE))
                .allowedHeaders(Set.of(
                        "Authorization",
                        "Content-Type",
                        "If-Match",
                        "If-None-Match",
                        "Idempotency-Key",
                        "Last-Event-ID",
                        "Ashlar-Fencing",
                        "Ashlar-Keep-Place",
                        "Ashlar-Lease"))
                .exposedHeaders(Set.of(
                        "ETag",
                        "Retry-After",
                        "Ashlar-Consistency",
                        "Ashlar-Expires-In-Ms",
                        "Ashlar-Lease",
                        "Ashlar-Revision",
                        "Ashlar-Served-By",
                        "Ashlar-Shard"))
                .maxAgeSeconds(PREFLIGHT_S);
        router.route().order(AccessFilter.ORDER).handler(routing -> {
            String origin = routing.request().getHeader(HttpHeaders.ORIGIN);
            if (origin != null && permitted.contains(origin)) {
                cors.handle(routing);
            } else {
                routing.next();
            }
        });
    }

    /** Throws {@code forbidden} for a write that a web page of a foreign origin has sent, and for a foreign host. */
    void check(HttpServerRequest request, boolean isLogin) {
        // Peers may know this process by any name, and a browser's POST has the headers that are checked below.
        if (checksHost()
                && !permitsHost(request.getHeader(HttpHeaders.HOST))
                && !(request.method().equals(HttpMethod.POST) && request.path().startsWith("/internal/"))) {
            throw new ApiException(
                    ErrorCode.FORBIDDEN,
                    "this cluster has no authentication, and listens only for this machine, but the request's Host names"
                            + " another domain. Nothing was changed. Use localhost, or name the origin in"
                            + " ASHLAR_CORS_ORIGINS to permit it");
        }
        if (SAFE.contains(request.method()) || !isOfBrowser(request)) {
            return;
        }
        boolean isLocal = isLoopback(request.localAddress()) && isLoopback(request.remoteAddress());
        if (!permits(request::getHeader, request.getHeader(HttpHeaders.HOST), isLocal)) {
            String origin = request.getHeader(HttpHeaders.ORIGIN);
            throw new ApiException(
                    ErrorCode.FORBIDDEN,
                    "a web page of " + (origin == null ? "another origin" : origin)
                            + " may not change this cluster"
                            + (isLogin ? " with your login" : ", which has no authentication")
                            + ". Nothing was changed. Name the origin in"
                            + " ASHLAR_CORS_ORIGINS to permit it");
        }
    }

    private static boolean isOfBrowser(HttpServerRequest request) {
        return request.headers().contains(HttpHeaders.ORIGIN)
                || request.headers().contains(FETCH_SITE);
    }

    /**
     * Whether a request may write: it must come from a non-browser client, the same origin or a permitted origin.
     *
     * @param headers returns a header's value by its lower-case name; null or empty if absent
     * @param authority the host and port that the request names; null if absent
     * @param isLocal whether both ends of the connection are loopback addresses
     */
    public boolean permits(UnaryOperator<String> headers, String authority, boolean isLocal) {
        String site = Objects.requireNonNullElse(headers.apply(FETCH_SITE), "");
        String origin = Objects.requireNonNullElse(headers.apply("origin"), "");
        if ((site.isEmpty() && origin.isEmpty()) || permitted.contains(origin)) {
            return true;
        }
        if (!site.isEmpty()) {
            return site.equals("same-origin") || site.equals("none");
        }
        // Sec-Fetch-Site is absent (browsers send it only over HTTPS and to localhost), so detect a cross-site request
        // by comparing Origin with Host. To prevent DNS rebinding, a request over a loopback connection must also name
        // a loopback host.
        return isOwn(origin, authority) && (!isLocal || isLocal(HostAndPort.parseAuthority(authority, -1)));
    }

    private static boolean isLoopback(SocketAddress address) {
        return address != null && address.hostAddress() != null && isLoopback(address.hostAddress());
    }

    private static boolean isLocal(HostAndPort authority) {
        return authority != null && (authority.host().equalsIgnoreCase("localhost") || isLoopback(authority.host()));
    }

    /** Whether a host is a literal loopback address. */
    public static boolean isLoopback(String host) {
        return LOOPBACK.matcher(host).matches()
                || host.equals("::1")
                || host.equals("[::1]")
                || host.equals("0:0:0:0:0:0:0:1");
    }

    /** Whether the origin has the request's host and port. The scheme is ignored, since a proxy may terminate TLS. */
    private static boolean isOwn(String origin, String authority) {
        int host = origin.indexOf("://") + 3;
        return host >= 3 && origin.substring(host).equalsIgnoreCase(authority);
    }
}
