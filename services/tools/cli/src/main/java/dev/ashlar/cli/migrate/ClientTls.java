package dev.ashlar.cli.migrate;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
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
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

import dev.ashlar.cli.CliException;
import dev.ashlar.cli.ExitCode;
import dev.ashlar.cli.FileTrouble;
import dev.ashlar.client.http.Tls;

/**
 * TLS settings for connecting to etcd: the trusted CA and the client certificate, from the same PEM files as etcdctl.
 */
record ClientTls(SSLContext context, X509TrustManager trust) {
    private static final Pattern KEY =
            Pattern.compile("-----BEGIN (RSA |EC )?PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END");

    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_0 = {0x02, 1, 0};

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
     * Reads a PEM private key. The JDK supports only PKCS #8, but kubeadm writes PKCS #1, and k3s and cfssl write SEC
     * 1. Those are converted by wrapping them with the algorithm identifier from the public key.
     */
    static PrivateKey privateKey(Path file, PublicKey publicKey) throws IOException, GeneralSecurityException {
        Matcher pem = KEY.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
        if (!pem.find()) {
            throw unusable(file + " holds no private key in PEM without a passphrase");
        }
        byte[] key = Base64.getMimeDecoder().decode(pem.group(2));
        if (pem.group(1) != null) {
            key = der(SEQUENCE, joined(VERSION_0, algorithmOf(publicKey), der(OCTET_STRING, key)));
        }
        return KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(key));
    }

    /**
     * Returns a public key's DER algorithm identifier, the first element of its {@code SubjectPublicKeyInfo}. For RSA
     * and named curves it is shorter than 128 bytes, so its length takes one byte.
     */
    private static byte[] algorithmOf(PublicKey key) {
        byte[] info = key.getEncoded();
        int from = info[1] < 0 ? 2 + (info[1] & 0x7f) : 2;
        return Arrays.copyOfRange(info, from, from + 2 + info[from + 1]);
    }

    private static byte[] der(int tag, byte[] content) {
        if (content.length < 0x80) {
            return joined(new byte[] {(byte) tag, (byte) content.length}, content);
        }
        byte[] signed = BigInteger.valueOf(content.length).toByteArray();
        byte[] length = Arrays.copyOfRange(signed, signed[0] == 0 ? 1 : 0, signed.length);
        return joined(new byte[] {(byte) tag, (byte) (0x80 | length.length)}, length, content);
    }

    private static byte[] joined(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(all::writeBytes);
        return all.toByteArray();
    }
}
