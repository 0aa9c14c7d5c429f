package dev.ashlar.access.tls;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Builds the system properties that configure the API's HTTP server. Quarkus's URI validation is disabled, since its
 * 400 response has no error message. If {@code ASHLAR_TLS_DIR} is set, the API is served over TLS only, with the
 * certificate, private key and CAs in that directory.
 */
public final class ApiProperties {
    /** The name of the API's configuration in Quarkus's TLS registry. */
    public static final String CONFIGURATION = "api";

    private static final String NAME = "quarkus.tls." + CONFIGURATION + ".";

    private ApiProperties() {}

    /**
     * Returns the system properties to set before Quarkus starts.
     *
     * @param environment the environment variables of the process
     */
    public static Map<String, String> of(Map<String, String> environment) {
        Map<String, String> properties = new LinkedHashMap<>();
        // Disable Quarkus's URI validation, whose 400 response has no body. The access filter refuses invalid paths
        // instead, with an error message.
        properties.put("vertx.disableURIValidation", "true");
        String directory = environment.getOrDefault("ASHLAR_TLS_DIR", "").strip();
        if (!directory.isEmpty()) {
            Path files = Path.of(directory);
            properties.put(
                    NAME + "key-store.pem.0.cert",
                    files.resolve(Pem.CERTIFICATE).toString());
            properties.put(NAME + "key-store.pem.0.key", files.resolve(Pem.KEY).toString());
            properties.put(
                    NAME + "trust-store.pem.certs", files.resolve(Pem.AUTHORITY).toString());
            properties.put("quarkus.http.tls-configuration-name", CONFIGURATION);
            properties.put("quarkus.http.insecure-requests", "disabled");
            properties.put("quarkus.http.ssl-port", environment.getOrDefault("QUARKUS_HTTP_PORT", "8080"));
        }
        return properties;
    }
}
