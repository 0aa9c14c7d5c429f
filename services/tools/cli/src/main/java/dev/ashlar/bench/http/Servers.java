package dev.ashlar.bench.http;

import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import dev.ashlar.client.http.Connection;

/**
 * Converts the stores' socket addresses to base URLs and connection settings for Ashlar's Java client. Plain HTTP only.
 */
public final class Servers {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private Servers() {}

    /** Converts socket addresses to {@code http://} base URLs. */
    public static List<URI> urls(List<InetSocketAddress> servers) {
        return servers.stream()
                .map(server -> URI.create("http://" + server.getHostString() + ":" + server.getPort()))
                .toList();
    }

    /** Returns the Java client's connection settings for these servers. The bearer token may be empty. */
    public static Connection connection(List<InetSocketAddress> servers, String token) {
        return new Connection(
                urls(servers), Optional.of(token).filter(text -> !text.isEmpty()), Optional.empty(), TIMEOUT);
    }

    /** Resolves the host names of the addresses. */
    public static List<InetSocketAddress> resolved(List<InetSocketAddress> servers) {
        return servers.stream()
                .map(server -> new InetSocketAddress(server.getHostString(), server.getPort()))
                .toList();
    }
}
