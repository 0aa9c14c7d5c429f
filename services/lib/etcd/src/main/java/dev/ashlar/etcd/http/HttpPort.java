package dev.ashlar.etcd.http;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.SSLEngineOptions;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.core.spi.tls.DefaultSslContextFactory;
import io.vertx.core.spi.tls.SslContextFactory;

import dev.ashlar.common.memory.Budget;

/**
 * One event loop's part of a port. Vert.x takes every connection for one of HTTP/1.1. A connection that begins with the preface
 * of HTTP/2 is handed to an {@link Http2Connection}.
 */
public final class HttpPort {
    /** Name of Vert.x's handler. */
    private static final String DECODER = "httpDecoder";

    private final HttpServerOptions options;
    private final Consumer<Exchange> handler;
    private final Budget budget;
    private final Set<Http2Connection> connections = new HashSet<>();
    private boolean isDraining;

    public HttpPort(HttpServerOptions options, Budget budget, Consumer<Exchange> handler) {
        this.budget = budget;
        this.options = new HttpServerOptions(options)
                .setHttp2ClearTextEnabled(false)
                .setHandle100ContinueAutomatically(true)
                .setUseAlpn(false)
                .setSslEngineOptions(new BothProtocols(options.getSslEngineOptions()));
        this.handler = handler;
    }

    /** Begins to listen. */
    public Future<Void> open(Vertx vertx) {
        return vertx.createHttpServer(options)
                .connectionHandler(connection -> {
                    ConnectionBase base = (ConnectionBase) connection;
                    base.channel().pipeline().addBefore(DECODER, null, new Preface(base));
                })
                .requestHandler(request -> handler.accept(new Http1Exchange(request, budget.anonymous())))
                .listen()
                .mapEmpty();
    }

    /** Sends the clients of HTTP/2 elsewhere: their connections end with their last response. The others end with the port. */
    public void drain() {
        isDraining = true;
        List.copyOf(connections).forEach(Http2Connection::drain);
    }

    /** Closes a socket at once, from any thread. The handlers of Vert.x and of TLS would first wait for the client to read. */
    static void abort(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            var unused = first.close();
        }
    }

    /** Reader of a connection's first bytes. It leaves when they have told the protocol. */
    private final class Preface extends ByteToMessageDecoder {
        private final ConnectionBase base;

        Preface(ConnectionBase base) {
            this.base = base;
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> none) {
            ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();
            int length = Math.min(in.readableBytes(), preface.readableBytes());
            if (!ByteBufUtil.equals(in, in.readerIndex(), preface, 0, length)) {
                context.pipeline().remove(this);
            } else if (length == preface.readableBytes()) {
                in.skipBytes(length);
                takeOver(context.pipeline());
                context.pipeline().remove(this);
            }
        }

        private void takeOver(ChannelPipeline pipeline) {
            String address = base.remoteAddress().hostAddress();
            Http2Connection connection = new Http2Connection(
                    base.getContext()::dispatch,
                    authority -> Origin.of(address, CertificateNames.of(pipeline.channel()), authority),
                    budget,
                    handler);
            pipeline.replace(DECODER, null, connection);
            connections.add(connection);
            var unused = pipeline.channel().closeFuture().addListener(closed -> connections.remove(connection));
            if (isDraining) {
                connection.drain();
            }
        }
    }

    /** TLS that offers HTTP/2 by ALPN, as gRPC demands, although Vert.x is told not to use it. */
    private static final class BothProtocols extends JdkSSLEngineOptions {
        /** @param given null without TLS */
        BothProtocols(SSLEngineOptions given) {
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
                    return super.applicationProtocols(List.of("h2", "http/1.1"));
                }
            };
        }
    }
}
