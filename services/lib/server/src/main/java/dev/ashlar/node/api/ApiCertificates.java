package dev.ashlar.node.api;

import jakarta.inject.Inject;
import jakarta.inject.Singleton;

import io.quarkus.vertx.http.HttpServerOptionsCustomizer;
import io.vertx.core.http.HttpServerOptions;

import dev.ashlar.access.Access;

/**
 * Configures the API server with the process's self-reloading certificates. Quarkus's own reload would set up TLS
 * again, and drop the connections that arrive at that moment.
 */
@Singleton
public class ApiCertificates implements HttpServerOptionsCustomizer {
    private final Access access;

    @Inject
    ApiCertificates(Access access) {
        this.access = access;
    }

    @Override
    public void customizeHttpsServer(HttpServerOptions options) {
        access.certificates().ifPresent(certificates -> certificates.serveApi(options));
    }
}
