package dev.ashlar.etcd.http;

import java.util.List;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.SSLEngineOptions;
import io.vertx.core.spi.tls.DefaultSslContextFactory;
import io.vertx.core.spi.tls.SslContextFactory;

/**
 * TLS that offers HTTP/2 by ALPN, as gRPC demands, although Vert.x is told not to use it.
 *
 * <p>A draining port prefers HTTP/1.1. It refuses the requests of new HTTP/2 connections, and clients of the JSON
 * gateway, such as curl, would report that as an error. gRPC's libraries offer only HTTP/2, and choose another store.
 */
final class BothProtocols extends JdkSSLEngineOptions {
    private static final List<String> PROTOCOLS = List.of("h2", "http/1.1");

    private final BooleanSupplier isDraining;

    /**
     * @param given null without TLS
     * @param isDraining called from any thread
     */
    BothProtocols(SSLEngineOptions given, BooleanSupplier isDraining) {
        this.isDraining = isDraining;
        setUseWorkerThread(given != null && given.getUseWorkerThread());
    }

    @Override
    public JdkSSLEngineOptions copy() {
        return this;
    }

    @Override
    public SslContextFactory sslContextFactory() {
        return new DefaultSslContextFactory(SslProvider.JDK, false) {
            @Override
            public SslContextFactory useAlpn(boolean ignored) {
                return super.useAlpn(true);
            }

            @Override
            public SslContextFactory applicationProtocols(List<String> ignored) {
                return super.applicationProtocols(PROTOCOLS);
            }

            @Override
            public SslContext create() throws SSLException {
                return new DelegatingSslContext(super.create()) {
                    @Override
                    protected void initEngine(SSLEngine engine) {
                        if (isDraining.getAsBoolean()) {
                            engine.setHandshakeApplicationProtocolSelector((_, offered) -> preferHttp1(offered));
                        }
                    }
                };
            }
        };
    }

    /** Returns the empty string, which selects no protocol, if the client offers neither. */
    private static String preferHttp1(List<String> offered) {
        return PROTOCOLS.reversed().stream()
                .filter(offered::contains)
                .findFirst()
                .orElse("");
    }
}
