package dev.ashlar.etcd.http;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.vertx.core.net.HostAndPort;

/**
 * The two ends of a request.
 *
 * @param address address of the client
 * @param certificateName common name in the client's certificate, or an empty string; absent without TLS
 * @param url base URL that the client has used, such as {@code http://store:2379}. Its authority may be empty or invalid
 */
public record Origin(String address, Optional<String> certificateName, String url) {
    /**
     * The first endpoint in an authority. etcd ignores the authority, so its clients send more than a host and a port: gRPC's C
     * core sends {@code a:1,b:2}, the Go client 3.4 {@code http://a:1}, and 3.5.0 {@code #initially=[http://a:1;http://b:2]}.
     */
    private static final Pattern ENDPOINT = Pattern.compile("(?:https?://)?([^,;/]+)/?(?:[,;].*)?");

    private static final String GO_LIST = "#initially=[";

    /** @param named the authority as the request has it; empty when it has none */
    static Origin of(String address, Optional<String> certificateName, String named) {
        boolean isGoList = named.startsWith(GO_LIST) && named.endsWith("]");
        Matcher first = ENDPOINT.matcher(isGoList ? named.substring(GO_LIST.length(), named.length() - 1) : named);
        String authority = first.matches() ? first.group(1) : named;
        return new Origin(address, certificateName, (certificateName.isPresent() ? "https://" : "http://") + authority);
    }

    /** The authority of a {@link #url}. */
    public static String authorityOf(String url) {
        return url.substring(url.indexOf("://") + "://".length());
    }

    /** The host and port of a {@link #url}; empty when its authority is invalid. A missing port is -1. */
    public static Optional<HostAndPort> endpointOf(String url) {
        String authority = authorityOf(url);
        return authority.isEmpty()
                ? Optional.of(HostAndPort.create("", -1))
                : Optional.ofNullable(HostAndPort.parseAuthority(authority, -1));
    }
}
