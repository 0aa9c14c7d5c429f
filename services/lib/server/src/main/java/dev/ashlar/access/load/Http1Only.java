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
 * Turns HTTP/2 off on the management port, for which Quarkus has no setting. That port needs no token, and none of its
 * clients needs a second protocol.
 *
 * <p>This handler follows Vert.x's protocol detection, and gets the first bytes before the chosen codec. It closes a
 * connection that begins with the preface of HTTP/2, and makes the server ignore requests for an upgrade.
 */
final class Http1Only extends ChannelInboundHandlerAdapter {
    private Http1Only() {}

    /** Adds this handler before a connection's first read. Does nothing on a port without HTTP/2 detection. */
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
