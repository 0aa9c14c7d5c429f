package dev.ashlar.access.load;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.http.impl.Http1xOrH2CHandler;

/**
 * Disables HTTP/2 on the management port, which Quarkus cannot do by configuration. The port is unauthenticated, so it
 * should expose as little as possible, and none of its clients needs HTTP/2.
 *
 * <p>This handler follows Vert.x's protocol detection, and gets the first bytes before the chosen codec. It closes a
 * connection that begins with the preface of HTTP/2, and makes the server ignore requests for an upgrade.
 */
final class Http1Only extends ChannelInboundHandlerAdapter {
    private Http1Only() {}

    /**
     * Restricts a connection to HTTP/1; call it before the first read. Does nothing unless Vert.x auto-detects
     * cleartext HTTP/2 on the connection's port.
     */
    static void install(ChannelPipeline pipeline) {
        ChannelHandlerContext detection = pipeline.context(Http1xOrH2CHandler.class);
        if (detection != null) {
            pipeline.addAfter(detection.name(), null, new Http1Only());
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ChannelHandlerContext decoder = context.pipeline().context(HttpRequestDecoder.class);
        if (decoder == null) {
            ReferenceCountUtil.release(message);
            BudgetedAccepts.abort(context.channel());
            return;
        }
        context.pipeline().addAfter(decoder.name(), null, new NoUpgrade()).remove(this);
        context.fireChannelRead(message);
    }

    private static final class NoUpgrade extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpRequest request) {
                request.headers().remove(HttpHeaderNames.UPGRADE);
            }
            context.fireChannelRead(message);
        }
    }
}
