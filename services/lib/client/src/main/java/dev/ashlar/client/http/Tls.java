package dev.ashlar.client.http;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

import dev.ashlar.client.error.AshlarException;
import dev.ashlar.common.error.ErrorCode;

/** TLS for the client: which CAs it trusts, and the error messages for failed connections. */
public final class Tls {
    static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    /** The first bytes of a TLS alert, which the JDK's client quotes when they arrive in place of a response. */
    private static final String ALERT = "\u0015\u0003";

    private Tls() {}

    /**
     * Returns a context that trusts only the certificates of this PEM file. Throws {@code invalid_argument} if the file
     * cannot be used.
     */
    public static SSLContext trusting(String file) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trustManagers(file), null);
            return context;
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Returns the trust managers of {@link #trusting}, for HTTP clients that create their own context. */
    public static TrustManager[] trustManagers(String file) {
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            Collection<? extends Certificate> certificates =
                    CertificateFactory.getInstance("X.509").generateCertificates(in);
            if (certificates.isEmpty()) {
                throw new CertificateException("it holds no certificate");
            }
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            int number = 0;
            for (Certificate certificate : certificates) {
                trusted.setCertificateEntry("authority-" + number++, certificate);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            return trust.getTrustManagers();
        } catch (NoSuchFileException missing) {
            throw AshlarException.notSent(ErrorCode.INVALID_ARGUMENT, "the CA file " + file + " does not exist");
        } catch (IOException | GeneralSecurityException unusable) {
            throw AshlarException.notSent(
                    ErrorCode.INVALID_ARGUMENT, "the CA file " + file + " cannot be used: " + unusable.getMessage());
        }
    }

    /** Returns the builder of a client that trusts the CAs of the given context, or else those of the system. */
    static HttpClient.Builder client(Optional<SSLContext> trust) {
        HttpClient.Builder client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_TIMEOUT);
        trust.ifPresent(client::sslContext);
        return client;
    }

    /** Whether the failure means that the server's certificate is from a CA that is not trusted. */
    static boolean untrusted(IOException failure) {
        String text = String.valueOf(failure.getMessage());
        return failure instanceof SSLException
                && (text.contains("PKIX") || text.contains("certification path"))
                && dateProblem(failure).isEmpty();
    }

    /** The advice for a certificate of a trusted CA that is outside its validity period. */
    private static Optional<String> dateProblem(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateExpiredException) {
                return Optional.of("its certificate has expired (" + cause.getMessage()
                        + "); renew the server's certificate, or correct this machine's clock");
            }
            if (cause instanceof CertificateNotYetValidException) {
                return Optional.of(
                        "its certificate is not valid yet (" + cause.getMessage() + "); check this machine's clock");
            }
        }
        return Optional.empty();
    }

    /** Describes a failure, with advice, if TLS may be its cause; otherwise empty. */
    static Optional<String> reason(IOException failure) {
        String text = String.valueOf(failure.getMessage());
        if (failure instanceof SSLException) {
            String advice = untrusted(failure)
                    ? ": its certificate is from a CA that is not trusted"
                    : text.contains("plaintext") || text.contains("unrecognized SSL message")
                            ? ": it does not use TLS; use http://"
                            : ": " + dateProblem(failure).orElse(text);
            return Optional.of("no TLS connection" + advice);
        }
        if (Stream.of("received no bytes", "Connection reset", "Invalid status line", ALERT)
                .anyMatch(text::contains)) {
            return Optional.of("connection closed; if the server uses TLS, use https://");
        }
        return Optional.empty();
    }
}
