package dev.ashlar.access.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The CAs that issue the certificates with which clients log in, loaded from one file.
 *
 * <p>The file must not contain a CA of the cluster: the Raft port accepts every certificate from such a CA, so every
 * client could act as a peer.
 */
final class ClientAuthorities {
    private final Path file;
    private final X509ExtendedTrustManager ofCluster;
    private final CurrentTrust trust;
    private byte[] content;

    ClientAuthorities(Path file, X509ExtendedTrustManager ofCluster) throws IOException {
        this.file = file;
        this.ofCluster = ofCluster;
        this.content = Pem.bytes(file);
        this.trust = new CurrentTrust(parse(content));
    }

    /** The trust manager for client certificates, which is updated when the CA file changes. */
    CurrentTrust trust() {
        return trust;
    }

    /** Reloads the CA file, and returns whether it has changed. Not thread-safe. */
    boolean refresh() throws IOException {
        byte[] now = Pem.bytes(file);
        if (Arrays.equals(now, content)) {
            return false;
        }
        trust.replace(parse(now));
        content = now;
        return true;
    }

    private X509ExtendedTrustManager parse(byte[] pem) throws IOException {
        X509ExtendedTrustManager parsed = Pem.trust(pem, file.toString());
        if (keysOf(parsed).stream().anyMatch(keysOf(ofCluster)::contains)) {
            throw new IOException(file + " contains the cluster's CA, whose certificates give access to the Raft port."
                    + " Use a separate CA for clients");
        }
        return parsed;
    }

    private static List<PublicKey> keysOf(X509ExtendedTrustManager authorities) {
        return Arrays.stream(authorities.getAcceptedIssuers())
                .map(X509Certificate::getPublicKey)
                .toList();
    }
}
