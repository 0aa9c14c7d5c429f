package dev.ashlar.etcd.server;

import java.security.Principal;
import java.util.List;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

import io.vertx.core.Future;

import dev.ashlar.etcd.call.Caller;
import dev.ashlar.etcd.http.Exchange;
import dev.ashlar.etcd.http.Origin;

/** The senders of requests, by gRPC and by JSON. */
final class Callers {
    /** Key under which a TLS session remembers the name in its certificate. */
    private static final String NAME = Callers.class.getName();

    private static final String BEARER = "Bearer ";

    private Callers() {}

    /** @param gone completes when the client does not wait for the response any more */
    static Caller of(Exchange request, Future<Void> gone) {
        Origin origin = request.origin();
        return new Caller(
                token(request),
                origin.session().map(Callers::certified).orElse(""),
                origin.address(),
                origin.url(),
                System.currentTimeMillis(),
                gone);
    }

    private static String token(Exchange request) {
        if (GrpcCodec.isFor(request)) {
            return request.header("token");
        }
        String header = request.header("authorization");
        return header.startsWith(BEARER) ? header.substring(BEARER.length()) : header;
    }

    private static String certified(SSLSession session) {
        if (session.getValue(NAME) instanceof String known) {
            return known;
        }
        String name;
        try {
            name = commonName(session.getPeerPrincipal());
        } catch (SSLPeerUnverifiedException none) {
            name = "";
        }
        session.putValue(NAME, name);
        return name;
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
