package dev.ashlar.cli.migrate;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.util.io.pem.PemObject;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.client.http.Tls;

/**
 * TLS settings for connecting to etcd: the trusted CA and the client certificate, from the same PEM files as etcdctl.
 */
record ClientTls(SSLContext context, X509TrustManager trust) {
    /**
     * Loads the PEM files. An empty {@code caFile} selects the system's CAs, and an empty {@code certificateFile} means
     * no client certificate.
     */
    static ClientTls of(String caFile, String certificateFile, String keyFile) {
        try {
            TrustManager[] trust = caFile.isEmpty() ? systemTrust() : Tls.trustManagers(caFile);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(certificateFile.isEmpty() ? null : keys(certificateFile, keyFile), trust, null);
            return new ClientTls(context, (X509TrustManager) trust[0]);
        } catch (IOException unreadable) {
            throw unusable(FileTrouble.of(unreadable));
        } catch (GeneralSecurityException | IllegalArgumentException wrong) {
            throw unusable(wrong.getMessage());
        }
    }

    private static CliException unusable(String why) {
        return new CliException(ExitCode.USAGE, "the client certificate cannot be used, nothing was sent: " + why);
    }

    private static TrustManager[] systemTrust() throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init((KeyStore) null);
        return factory.getTrustManagers();
    }

    private static KeyManager[] keys(String certificateFile, String keyFile)
            throws IOException, GeneralSecurityException {
        Certificate[] chain;
        try (InputStream in = Files.newInputStream(Path.of(certificateFile))) {
            chain = CertificateFactory.getInstance("X.509")
                    .generateCertificates(in)
                    .toArray(new Certificate[0]);
        }
        if (chain.length == 0) {
            throw unusable(certificateFile + " holds no certificate");
        }
        char[] password = "in memory".toCharArray();
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("client", privateKey(Path.of(keyFile), chain[0].getPublicKey()), password, chain);
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, password);
        return factory.getKeyManagers();
    }

    /**
     * Reads the first private key of a PEM file. The JDK supports only PKCS #8, but kubeadm writes PKCS #1, and k3s and
     * cfssl write SEC 1. Those get their algorithm from the public key, since SEC 1 need not name the curve.
     */
    static PrivateKey privateKey(Path file, PublicKey publicKey) throws IOException, GeneralSecurityException {
        // The parser finds a boundary only on a line of its own: not indented, or after a byte order mark.
        String pem = Files.readString(file, StandardCharsets.ISO_8859_1)
                .replaceAll("-----(BEGIN|END) [A-Z0-9 ]+-----", "\n$0\n");
        PrivateKeyInfo key;
        try (PEMParser parser = new KeyParser(pem)) {
            key = switch (parser.readObject()) {
                case PrivateKeyInfo pkcs8 -> pkcs8;
                case PEMKeyPair pair ->
                    new PrivateKeyInfo(
                            SubjectPublicKeyInfo.getInstance(publicKey.getEncoded())
                                    .getAlgorithm(),
                            pair.getPrivateKeyInfo().parsePrivateKey());
                case null, default -> throw unusable(file + " holds no private key in PEM without a passphrase");
            };
        } catch (IOException malformed) {
            throw unusable(file + " holds a malformed private key: " + malformed.getMessage());
        }
        return KeyFactory.getInstance(publicKey.getAlgorithm())
                .generatePrivate(new PKCS8EncodedKeySpec(key.getEncoded()));
    }

    /** Parser that skips every block but private keys, such as certificates and parameters. */
    private static final class KeyParser extends PEMParser {
        KeyParser(String pem) {
            super(new StringReader(pem));
        }

        @Override
        public PemObject readPemObject() throws IOException {
            PemObject block;
            do {
                block = super.readPemObject();
            } while (block != null && !block.getType().endsWith("PRIVATE KEY"));
            return block;
        }
    }
}
