package dev.ashlar.etcd.http;

import java.util.Optional;
import javax.net.ssl.SSLSession;

import io.vertx.core.net.HostAndPort;

/**
 * The two ends of a request.
 *
 * @param address address of the client
 * @param session TLS session; empty without TLS
 * @param host host name that the client has used; empty when it names none
 * @param url base URL that the client has used, such as {@code http://store:2379}
 */
public record Origin(String address, Optional<SSLSession> session, String host, String url) {
    static final String INVALID_HOST = "invalid_host";

    /**
     * @param named the authority as the request has it; empty when it has none. Of a list the first one counts: clients on gRPC's
     *     C core name all their addresses. One that is not valid gets a host name that nobody has
     */
    static Origin of(String address, Optional<SSLSession> session, String named) {
        int comma = named.indexOf(',');
        String authority = comma > 0 ? named.substring(0, comma) : named;
        HostAndPort parsed = HostAndPort.parseAuthority(authority, -1);
        return new Origin(
                address,
                session,
                parsed != null ? parsed.host() : authority.isEmpty() ? "" : INVALID_HOST,
                (session.isPresent() ? "https://" : "http://") + authority);
    }
}
