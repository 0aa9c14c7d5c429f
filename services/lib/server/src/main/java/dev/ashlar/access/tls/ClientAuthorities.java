package dev.ashlar.access.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The authorities whose certificates clients log in with, from one file.
 *
 * <p>No authority of the cluster may be among them: the Raft port accepts every certificate of such an authority, so each
 * client would be a peer.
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

    /** The trust manager for handshakes, which follows the file. */
    CurrentTrust trust() {
        return trust;
    }

    /** Reads the file again. Returns whether it has changed. One thread at a time. */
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
