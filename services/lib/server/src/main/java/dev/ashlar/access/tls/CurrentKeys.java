package dev.ashlar.access.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * Key manager whose certificate can be replaced at run time. New TLS handshakes use the newest certificate.
 *
 * <p>During a handshake, the JDK first chooses an alias, then fetches the key and the certificate by that alias. The
 * alias includes a version number, so the two match even if the certificate is replaced between these calls.
 *
 * <p>Thread-safe.
 */
final class CurrentKeys extends X509ExtendedKeyManager {
    private record Numbered(int number, X509ExtendedKeyManager keys, X509ExtendedKeyManager before) {}

    private volatile Numbered current;

    CurrentKeys(X509ExtendedKeyManager first) {
        current = new Numbered(0, first, first);
    }

    synchronized void replace(X509ExtendedKeyManager next) {
        current = new Numbered(current.number() + 1, next, current.keys());
    }

    private static String named(Numbered of, String alias) {
        return alias == null ? null : of.number() + " " + alias;
    }

    private static String[] named(Numbered of, String[] aliases) {
        if (aliases == null) {
            return null;
        }
        String[] named = new String[aliases.length];
        for (int i = 0; i < aliases.length; i++) {
            named[i] = named(of, aliases[i]);
        }
        return named;
    }

    private X509ExtendedKeyManager of(String alias) {
        Numbered now = current;
        return alias.startsWith(now.number() + " ") ? now.keys() : now.before();
    }

    private static String plain(String alias) {
        return alias.substring(alias.indexOf(' ') + 1);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return alias == null ? null : of(alias).getCertificateChain(plain(alias));
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return alias == null ? null : of(alias).getPrivateKey(plain(alias));
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        Numbered now = current;
        return named(now, now.keys().getClientAliases(keyType, issuers));
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        Numbered now = current;
        return named(now, now.keys().getServerAliases(keyType, issuers));
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        Numbered now = current;
        return named(now, now.keys().chooseClientAlias(keyTypes, issuers, socket));
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        Numbered now = current;
        return named(now, now.keys().chooseServerAlias(keyType, issuers, socket));
    }

    @Override
    public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        Numbered now = current;
        return named(now, now.keys().chooseEngineClientAlias(keyTypes, issuers, engine));
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        Numbered now = current;
        return named(now, now.keys().chooseEngineServerAlias(keyType, issuers, engine));
    }
}
