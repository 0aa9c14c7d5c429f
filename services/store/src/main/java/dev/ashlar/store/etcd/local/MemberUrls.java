package dev.ashlar.store.etcd.local;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

import io.vertx.core.net.HostAndPort;

import dev.ashlar.etcd.http.Origin;

/**
 * The URLs of the stores for one client, which replaces its endpoints with them. A client that has addressed this store itself
 * gets the other stores in the same form. Any other client has come through a Service, a proxy or a forwarded port, and only
 * its own URL is known to work for it. Pure.
 */
final class MemberUrls {
    /**
     * Where a store serves etcd's API.
     *
     * @param host the host that the store advertises, in lower case and without brackets
     * @param address the address of that host
     */
    record Endpoint(String name, String host, String address, int port) {}

    private final String url;
    private final String host;
    private final boolean isOwnPort;
    private final boolean isLocalClient;
    private final Endpoint self;

    /** @param url base URL that the client has used */
    MemberUrls(String url, String clientAddress, Endpoint self) {
        Optional<HostAndPort> used = Origin.endpointOf(url);
        this.url = url;
        this.host = plain(used.map(HostAndPort::host).orElse(""));
        this.isOwnPort = used.filter(endpoint -> endpoint.port() == self.port()).isPresent();
        this.isLocalClient = clientAddress.startsWith("127.") || clientAddress.equals("0:0:0:0:0:0:0:1");
        this.self = self;
    }

    /** A host in lower case, and without the brackets of IPv6. */
    static String plain(String host) {
        return host.replace("[", "").replace("]", "").toLowerCase(Locale.ROOT);
    }

    /** Whether the client may have addressed this store itself. If not, every store has the client's URL. */
    boolean mayBeDirect() {
        return hostOf(self).isPresent();
    }

    /** The URL of another store. */
    String of(Endpoint other) {
        String scheme = url.substring(0, url.length() - Origin.authorityOf(url).length());
        return hostOf(other)
                .map(there -> scheme + (there.contains(":") ? "[" + there + "]" : there) + ":" + other.port())
                .orElse(url);
    }

    private Optional<String> hostOf(Endpoint other) {
        if (!isOwnPort || other.port() == 0) {
            return Optional.empty();
        }
        if (host.equals(self.host())) {
            return Optional.of(other.host());
        }
        if (host.equals(self.address())) {
            return Optional.of(other.address());
        }
        // team-a.node1.example.com
        if (host.endsWith("." + self.host()) && !other.host().equals(other.address())) {
            return Optional.of(host.substring(0, host.length() - self.host().length()) + other.host());
        }
        // store-0.store-headless.ashlar.svc
        List<String> labels = Arrays.asList(host.split("\\.", -1));
        if (labels.contains(self.name())) {
            return Optional.of(labels.stream()
                    .map(label -> label.equals(self.name()) ? other.name() : label)
                    .collect(Collectors.joining(".")));
        }
        // The client and both stores are on one machine, under any name.
        return isLocalClient && other.host().equals(self.host()) ? Optional.of(host) : Optional.empty();
    }
}
