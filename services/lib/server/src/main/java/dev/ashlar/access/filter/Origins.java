package dev.ashlar.access.filter;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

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
 * Web pages that may use the API in a browser: those that this process serves, and those of the origins that its
 * settings name, by CORS.
 *
 * <p>A browser sends simple requests of any page anywhere, and only hides the response. Where tokens are asked for that
 * does no harm: no page has one. Without tokens, {@link #check} keeps a page that a developer happens to read from
 * changing the cluster on his machine. It trusts what browsers say of a request, {@code Sec-Fetch-Site} or
 * {@code Origin}; other programs send neither. A page can lead its own name to 127.0.0.1, and has the origin of the API
 * then: connections within a machine must also ask for a name of it. Immutable.
 */
public final class Origins {
    private static final Set<HttpMethod> SAFE = Set.of(HttpMethod.GET, HttpMethod.HEAD, HttpMethod.OPTIONS);
    private static final int PREFLIGHT_S = 600;
    private static final String FETCH_SITE = "sec-fetch-site";
    /** An address, not a name that begins like one. */
    private static final Pattern LOOPBACK = Pattern.compile("127(\\.\\d{1,3}){3}");

    private final Set<String> permitted;

    private Origins(Set<String> permitted) {
        this.permitted = permitted;
    }

    /**
     * @param permitted such as {@code https://app.example.com}; the start refuses what {@link #isOrigin} does not take
     */
    public static Origins of(Optional<List<String>> permitted) {
        return new Origins(
                permitted.orElse(List.of()).stream().filter(Origins::isOrigin).collect(Collectors.toUnmodifiableSet()));
    }

    /** Whether browsers send such a text as {@code Origin}: scheme, host and perhaps a port, without a path. */
    public static boolean isOrigin(String text) {
        return text.matches("https?://[a-z0-9.:\\[\\]-]+");
    }

    /** Serves preflight requests, which show no token; to be called before the access filter becomes a route. */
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
                        "Ashlar-Fencing"))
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

    /** Throws {@code forbidden} when a page of another origin wants to change something. */
    void check(HttpServerRequest request) {
        if (SAFE.contains(request.method()) || !isOfBrowser(request)) {
            return;
        }
        boolean isLocal = isLoopback(request.localAddress()) && isLoopback(request.remoteAddress());
        if (!permits(request::getHeader, request.getHeader(HttpHeaders.HOST), isLocal)) {
            String origin = request.getHeader(HttpHeaders.ORIGIN);
            throw new ApiException(
                    ErrorCode.FORBIDDEN,
                    "a web page of " + (origin == null ? "another origin" : origin)
                            + " may not change this cluster, which has no authentication. Nothing was changed. Name the origin in"
                            + " ASHLAR_CORS_ORIGINS to permit it");
        }
    }

    private static boolean isOfBrowser(HttpServerRequest request) {
        return request.headers().contains(HttpHeaders.ORIGIN)
                || request.headers().contains(FETCH_SITE);
    }

    /**
     * Whether a request may change something, since it is not that of a page of another origin.
     *
     * @param headers gives the value of a header by its name in lower case; null or empty when there is none
     * @param authority host and port that the request names; null when it names none
     * @param isLocal whether a process of this machine has connected to the address of this machine alone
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
        // A page may have led its own name to this machine. Over https, and to localhost, browsers name the site.
        return isOwn(origin, authority) && (!isLocal || isLocal(HostAndPort.parseAuthority(authority, -1)));
    }

    private static boolean isLoopback(SocketAddress address) {
        return address != null && address.hostAddress() != null && isLoopback(address.hostAddress());
    }

    private static boolean isLocal(HostAndPort authority) {
        return authority != null && (authority.host().equalsIgnoreCase("localhost") || isLoopback(authority.host()));
    }

    /** Whether an address is one of this machine alone. */
    public static boolean isLoopback(String host) {
        return LOOPBACK.matcher(host).matches()
                || host.equals("::1")
                || host.equals("[::1]")
                || host.equals("0:0:0:0:0:0:0:1");
    }

    /** By the address that the browser asked; its scheme may be that of a proxy. */
    private static boolean isOwn(String origin, String authority) {
        int host = origin.indexOf("://") + 3;
        return host >= 3 && origin.substring(host).equalsIgnoreCase(authority);
    }
}
