package dev.ashlar.etcd.http;

import java.security.Principal;
import java.util.List;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;

/**
 * The common names in client certificates. A name is cached in the channel and not in the TLS session, because the JDK
 * sends the client a new session ticket after each {@link SSLSession#putValue}.
 */
final class CertificateNames {
    /** A renegotiation of TLS 1.2 replaces the session, and may replace the certificate. */
    private record Cached(SSLSession session, String name) {}

    private static final AttributeKey<Cached> CACHED = AttributeKey.valueOf(CertificateNames.class, "name");

    private CertificateNames() {}

    /** Absent without TLS, and an empty string if the client presented no certificate. */
    static Optional<String> of(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            return Optional.empty();
        }
        SSLSession session = tls.engine().getSession();
        Cached cached = channel.attr(CACHED).get();
        if (cached == null || cached.session() != session) {
            cached = new Cached(session, peerName(session));
            channel.attr(CACHED).set(cached);
        }
        return Optional.of(cached.name());
    }

    private static String peerName(SSLSession session) {
        try {
            return commonName(session.getPeerPrincipal());
        } catch (SSLPeerUnverifiedException none) {
            return "";
        }
    }

    /** The common name of a subject; empty unless it has exactly one. */
    static String commonName(Principal subject) {
        try {
            List<Object> names = new LdapName(subject.getName())
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase("CN"))
                            .map(Rdn::getValue)
                            .toList();
            return names.size() == 1 && names.getFirst() instanceof String name ? name : "";
        } catch (InvalidNameException unreadable) {
            return "";
        }
    }
}
