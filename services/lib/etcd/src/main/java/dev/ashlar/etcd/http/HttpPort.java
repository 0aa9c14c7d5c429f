package dev.ashlar.etcd.http;

import java.nio.charset.StandardCharsets;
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
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;

import dev.ashlar.common.memory.Budget;

/**
 * One event loop's part of a port. Vert.x takes every connection for one of HTTP/1.1. A connection that begins with the preface
 * of HTTP/2 is handed to an {@link Http2Connection}.
 */
public final class HttpPort {
    /** Name of Vert.x's handler. */
    private static final String DECODER = "httpDecoder";

    private static final String GRPC = "application/grpc";
    private static final String STOPPING = "This store is stopping. Nothing was changed. Try another store.\n";

    private final HttpServerOptions options;
    private final Consumer<Exchange> handler;
    private final Budget budget;
    private final Set<Http2Connection> connections = new HashSet<>();
    private Runnable arrived = () -> {};
    /** Volatile, since Vert.x uses the TLS options of one event loop for all loops that share the port. */
    private volatile boolean isDraining;

    public HttpPort(HttpServerOptions options, Budget budget, Consumer<Exchange> handler) {
        this.budget = budget;
        this.options = new HttpServerOptions(options)
                .setHttp2ClearTextEnabled(false)
                .setHandle100ContinueAutomatically(true)
                .setUseAlpn(false)
                .setSslEngineOptions(new BothProtocols(options.getSslEngineOptions(), () -> isDraining));
        this.handler = handler;
    }

    /** Begins to listen. */
    public Future<Void> open(Vertx vertx) {
        return vertx.createHttpServer(options)
                .connectionHandler(connection -> {
                    ConnectionBase base = (ConnectionBase) connection;
                    base.channel().pipeline().addBefore(DECODER, null, new Preface(base));
                })
                .requestHandler(this::serveHttp1)
                .listen()
                .mapEmpty();
    }

    private void serveHttp1(HttpServerRequest request) {
        Exchange exchange = new Http1Exchange(request, budget.anonymous());
        if (isDraining) {
            request.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
            // A gRPC client that also offered HTTP/1.1 was given that protocol. It reads 503 as UNAVAILABLE.
            if (exchange.header("content-type").startsWith(GRPC)) {
                exchange.answer(503, "text/plain", STOPPING.getBytes(StandardCharsets.UTF_8));
                return;
            }
            arrived.run();
        }
        handler.accept(exchange);
    }

    /**
     * Sends the clients elsewhere. Connections of HTTP/2 take no more requests, and end with their last response.
     * Requests of HTTP/1.1 other than gRPC are served until the port closes, with {@code Connection: close}.
     *
     * @param arrived called for each request that is still served
     */
    public void drain(Runnable arrived) {
        this.arrived = arrived;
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
}
