package dev.ashlar.access.tls;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The settings of the framework for the API: without its look at addresses, and over TLS alone with
 * {@code ASHLAR_TLS_DIR}, one setting of ours instead of six. Pure.
 */
public final class ApiProperties {
    /** The name of the certificates in the registry of the framework. */
    public static final String CONFIGURATION = "api";

    private static final String NAME = "quarkus.tls." + CONFIGURATION + ".";

    private ApiProperties() {}

    /**
     * What is to be set before the framework starts.
     *
     * @param environment the variables of the process
     */
    public static Map<String, String> of(Map<String, String> environment) {
        Map<String, String> properties = new LinkedHashMap<>();
        // It would answer 400 without a word. The access filter refuses what is not valid, and says why.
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
