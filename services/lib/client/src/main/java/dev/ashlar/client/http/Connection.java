package dev.ashlar.client.http;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.common.error.ErrorCode;

/**
 * The settings for reaching a set of interchangeable servers.
 *
 * @param endpoints base URLs, in the order in which they are asked
 * @param token for {@code Authorization: Bearer}
 * @param trust the CAs to trust for https; empty for those of the system
 * @param timeout how long to try in all, for one call
 * @param keyspace keyspace of all calls for keys; empty for the keys of {@code /v1/kv}
 * @param tokenSource takes precedence over {@code token}
 */
public record Connection(
        List<URI> endpoints,
        Optional<String> token,
        Optional<SSLContext> trust,
        Duration timeout,
        Optional<String> keyspace,
        Optional<TokenSource> tokenSource) {
    /** The keyspace that every cluster has. */
    public static final String DEFAULT_KEYSPACE = "default";

    private static final Pattern KEYSPACE = Pattern.compile("[a-z]([-a-z0-9]{0,61}[a-z0-9])?");
    private static final Pattern FOR_KEYS =
            Pattern.compile("/v1/(kv|ttl|txn|batch|watch|history|locks|leases)([/?]|$)");

    public Connection {
        endpoints = List.copyOf(endpoints);
        if (endpoints.isEmpty() || timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("a connection needs an endpoint and a timeout");
        }
        if (keyspace.isPresent() && !KEYSPACE.matcher(keyspace.get()).matches()) {
            throw AshlarException.notSent(
                    ErrorCode.INVALID_ARGUMENT,
                    "the name of a keyspace has 1 to 63 of a-z, 0-9 and '-', begins with a letter and does not end with '-'");
        }
    }

    /** A connection whose token never changes. */
    public Connection(
            List<URI> endpoints,
            Optional<String> token,
            Optional<SSLContext> trust,
            Duration timeout,
            Optional<String> keyspace) {
        this(endpoints, token, trust, timeout, keyspace, Optional.empty());
    }

    /** A connection that names no keyspace. */
    public Connection(List<URI> endpoints, Optional<String> token, Optional<SSLContext> trust, Duration timeout) {
        this(endpoints, token, trust, timeout, Optional.empty());
    }

    /** The same connection for the keys of a keyspace. */
    public Connection in(String name) {
        return new Connection(endpoints, token, trust, timeout, Optional.of(name), tokenSource);
    }

    /** The same connection with a token that can change. */
    public Connection with(TokenSource source) {
        return new Connection(endpoints, token, trust, timeout, keyspace, Optional.of(source));
    }

    /** The same connection for an HTTP client that has its CAs already. */
    public Connection withoutTrust() {
        return new Connection(endpoints, token, Optional.empty(), timeout, keyspace, tokenSource);
    }

    /** The token to send now. */
    Optional<String> bearer() {
        return tokenSource.isPresent() ? Optional.of(tokenSource.get().current()) : token;
    }

    /** Whether the token source now has another token than one that a server has refused. */
    boolean hasReplaced(Optional<String> refused) {
        return tokenSource.isPresent()
                && !refused.equals(Optional.of(tokenSource.get().after(refused.orElse(""))));
    }

    /**
     * The path that is sent for a call. Every request passes this method, so that no call for keys can miss its
     * keyspace.
     */
    String target(String path) {
        return keyspace.isPresent() && FOR_KEYS.matcher(path).lookingAt()
                ? "/v1/keyspaces/" + keyspace.get() + path.substring("/v1".length())
                : path;
    }

    /** Creates a JDK HTTP client with this connection's trust, which loads no CAs for http. The caller must close it. */
    public HttpClient newHttp() {
        return Tls.client(Optional.of(trust.orElseGet(LazyTls::context))).build();
    }

    /** Returns a request builder with the URL of a call and the bearer token. */
    public HttpRequest.Builder request(URI endpoint, String path) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(endpoint + target(path))).version(HttpClient.Version.HTTP_1_1);
        bearer().ifPresent(secret -> header(request, "Authorization", "Bearer " + secret));
        return request;
    }

    /**
     * Adds a header, or throws {@code invalid_argument}. The JDK's client would send a letter beyond ASCII as '?', and
     * its error for a control character quotes the value, which may be a token.
     */
    static void header(HttpRequest.Builder request, String name, String value) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if ((c < ' ' && c != '\t') || c > '~') {
                throw AshlarException.notSent(
                        ErrorCode.INVALID_ARGUMENT,
                        name + " cannot hold the character " + (i + 1) + " of what was given");
            }
        }
        request.header(name, value);
    }

    /** Returns a description that omits the token. */
    @Override
    public String toString() {
        return "Connection" + endpoints;
    }
}
