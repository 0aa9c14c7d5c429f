package dev.ashlar.access.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;

/** The contents of {@code tls.crt}, {@code tls.key} and {@code ca.crt} of one directory. */
record Pem(byte[] certificate, byte[] key, byte[] authority) {
    static final String CERTIFICATE = "tls.crt";
    static final String KEY = "tls.key";
    static final String AUTHORITY = "ca.crt";
    private static final int FILE_BYTES_MAX = 1 << 20;

    static Pem read(Path directory) throws IOException {
        return new Pem(
                bytes(directory.resolve(CERTIFICATE)),
                bytes(directory.resolve(KEY)),
                bytes(directory.resolve(AUTHORITY)));
    }

    /** Reads a certificate or key file, refusing one that is too large. */
    static byte[] bytes(Path file) throws IOException {
        if (!Files.isReadable(file) || Files.size(file) > FILE_BYTES_MAX) {
            throw new IOException(
                    file + " does not exist, cannot be read, or has more than " + FILE_BYTES_MAX + " bytes");
        }
        return Files.readAllBytes(file);
    }

    boolean isSameAs(Pem other) {
        return Arrays.equals(certificate, other.certificate)
                && Arrays.equals(key, other.key)
                && Arrays.equals(authority, other.authority);
    }

    /** The certificate of the chain that expires first. */
    Optional<Validity> certificateValidity() {
        return validities(leaf()).min(Comparator.comparing(Validity::until));
    }

    /** The CA that expires last, since the old CA may expire without harm during a rotation. */
    Optional<Validity> authorityValidity() {
        return validities(authority).max(Comparator.comparing(Validity::until));
    }

    private static Stream<Validity> validities(byte[] file) {
        try {
            return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(file)).stream()
                    .map(X509Certificate.class::cast)
                    .map(each -> new Validity(
                            each.getNotBefore().toInstant(), each.getNotAfter().toInstant()));
        } catch (GeneralSecurityException unreadable) {
            return Stream.empty();
        }
    }

    /**
     * Returns a message if the leaf certificate is expired or not yet valid. The rest of the chain is not checked,
     * since clients may not need it.
     */
    Optional<String> dateProblem(Instant now) throws IOException {
        try {
            X509Certificate own = (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(leaf()));
            Instant from = own.getNotBefore().toInstant();
            Instant until = own.getNotAfter().toInstant();
            if (now.isBefore(from)) {
                return Optional.of(CERTIFICATE + " is not valid before " + from);
            }
            return now.isAfter(until) ? Optional.of(CERTIFICATE + " expired at " + until) : Optional.empty();
        } catch (GeneralSecurityException unusable) {
            throw new IOException(CERTIFICATE + " cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    /** Returns the PEM data starting at the first certificate, since a combined file may begin with the key. */
    private byte[] leaf() {
        int start = new String(certificate, StandardCharsets.ISO_8859_1).indexOf("-----BEGIN CERTIFICATE");
        return Arrays.copyOfRange(certificate, Math.max(0, start), certificate.length);
    }

    /**
     * Builds the key manager. Fails if the key does not match the certificate, as while the files are being replaced.
     */
    X509ExtendedKeyManager keys() throws IOException {
        try {
            KeyManager[] managers = new PemKeyCertOptions()
                    .setCertValue(Buffer.buffer(certificate))
                    .setKeyValue(Buffer.buffer(key))
                    .getKeyManagerFactory(null)
                    .getKeyManagers();
            X509ExtendedKeyManager keys = (X509ExtendedKeyManager) managers[0];
            for (String type : new String[] {"EC", "RSA", "EdDSA"}) {
                String[] aliases = keys.getServerAliases(type, null);
                if (aliases != null
                        && !keyMatches(keys.getPrivateKey(aliases[0]), keys.getCertificateChain(aliases[0])[0])) {
                    throw new IOException(KEY + " is not the key of " + CERTIFICATE);
                }
            }
            return keys;
        } catch (IOException e) {
            throw e;
        } catch (Exception unusable) {
            throw new IOException(CERTIFICATE + " or " + KEY + " cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    /** Builds a trust manager for all CAs in {@code ca.crt}. */
    X509ExtendedTrustManager trust() throws IOException {
        return trust(authority, AUTHORITY);
    }

    /**
     * Builds a trust manager for the CAs in a PEM file.
     *
     * @param name the file's name, for messages
     */
    static X509ExtendedTrustManager trust(byte[] authority, String name) throws IOException {
        try {
            KeyStore authorities = KeyStore.getInstance("PKCS12");
            authorities.load(null, null);
            for (Certificate each :
                    CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(authority))) {
                authorities.setCertificateEntry("authority " + authorities.size(), each);
            }
            if (authorities.size() == 0) {
                throw new IOException(name + " has no certificate");
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(authorities);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException unusable) {
            throw new IOException(name + " cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    private static boolean keyMatches(PrivateKey key, X509Certificate certificate) throws Exception {
        String algorithm =
                switch (key.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "RSA" -> "SHA256withRSA";
                    default -> key.getAlgorithm();
                };
        byte[] text = KEY.getBytes(StandardCharsets.UTF_8);
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        signature.update(text);
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        signature.update(text);
        return signature.verify(signed);
    }
}
