package dev.ashlar.access.audit;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Optional;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;

import dev.ashlar.access.Access;
import dev.ashlar.access.filter.AccessFilter;
import dev.ashlar.access.token.Token;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The sender of a request, as events and logs name it. Contains no secret.
 *
 * @param token name of the request's token; empty when the request has no valid one, or the cluster has no tokens
 * @param user name of the user who is logged in to etcd's API; empty when there is none
 * @param address address of the client
 */
public record Actor(String token, String user, String address) {
    /** Header that identifies the original client of a request that a coordinator relays. Trusted only from a peer. */
    public static final String HEADER = "Ashlar-Actor";

    /** Identifies the sender of an HTTP request. */
    public static Actor of(Access access, HttpServerRequest request) {
        Optional<Token> token = access.tokenOf(request);
        if (token.isPresent() && token.get().isPeer()) {
            Optional<Actor> relayed =
                    Optional.ofNullable(request.getHeader(HEADER)).flatMap(Actor::parse);
            if (relayed.isPresent()) {
                return relayed.get();
            }
        }
        SocketAddress remote = request.connection().remoteAddress();
        return new Actor(
                token.isPresent() && access.isOn() ? token.get().name() : "",
                "",
                remote == null || remote.hostAddress() == null ? "" : remote.hostAddress());
    }

    /** Returns the bearer token of a request, or an empty string. */
    public static String bearerToken(HttpServerRequest request) {
        return Optional.ofNullable(request.getHeader(HttpHeaders.AUTHORIZATION))
                .map(AccessFilter::bearerToken)
                .orElse("");
    }

    /**
     * Encodes the token name and the client address as the value of {@link #HEADER}, so that the receiver of a relayed
     * request can log the original client instead of the relaying coordinator.
     */
    public String toHeader() {
        return URLEncoder.encode(token, UTF_8) + "@" + URLEncoder.encode(address, UTF_8);
    }

    private static Optional<Actor> parse(String header) {
        String[] parts = header.split("@", -1);
        try {
            return parts.length == 2
                    ? Optional.of(new Actor(URLDecoder.decode(parts[0], UTF_8), "", URLDecoder.decode(parts[1], UTF_8)))
                    : Optional.empty();
        } catch (IllegalArgumentException badEscape) {
            return Optional.empty();
        }
    }

    /** Adds the fields {@code token}, {@code user} and {@code client} to a log line. */
    public LogLine addTo(LogLine line) {
        return line.add("token", token).add("user", user).add("client", address);
    }

    /** Describes the sender for use in a message, such as "token alice at 10.0.0.7". */
    public String words() {
        String name = token.isEmpty()
                ? user.isEmpty() ? "an anonymous client" : "user " + LogLine.escape(user)
                : "token " + LogLine.escape(token);
        return name + " at " + LogLine.escape(address);
    }
}
