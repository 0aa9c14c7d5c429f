package dev.ashlar.node.job;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Factory of the Jobs' HTTP clients, for http and https. */
final class Clients {
    private Clients() {}

    /**
     * Creates a client.
     *
     * @param setting the variable that names a file with the trusted CA certificates; without it those of the platform
     */
    static HttpClient of(Duration connectTimeout, String setting, Map<String, String> environment) throws ApiFailure {
        String authority = environment.getOrDefault(setting, "");
        HttpClient.Builder client = HttpClient.newBuilder().connectTimeout(connectTimeout);
        if (!authority.isEmpty()) {
            try {
                client.sslContext(trusting(Path.of(authority)));
            } catch (IOException | GeneralSecurityException e) {
                throw new ApiFailure(setting + " cannot be used: " + e);
            }
        }
        return client.build();
    }

    private static SSLContext trusting(Path certificates) throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream in = Files.newInputStream(certificates)) {
            int number = 0;
            for (Certificate certificate :
                    CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                trusted.setCertificateEntry("ca-" + number++, certificate);
            }
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }
}
