package dev.ashlar.access.load;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.vertx.core.net.impl.VertxHandler;

/**
 * Copies request bodies out of pooled memory as they leave the HTTP decoder. This prevents a leak: Vert.x 4.5 discards
 * pipelined requests that follow a request without keep-alive, and does not release their buffers. The copy costs
 * nothing extra, since it replaces one that Vert.x would make.
 */
final class UnpooledBodies extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        context.fireChannelRead(message instanceof HttpContent part ? unpooled(part) : message);
    }

    @SuppressWarnings("ReferenceEquality") // equals() would also match a copy
    private static HttpContent unpooled(HttpContent part) {
        ByteBuf original = part.content();
        ByteBuf safe = VertxHandler.safeBuffer(original);
        if (safe == original) {
            return part;
        }
        HttpContent copy = part.replace(safe);
        copy.setDecoderResult(part.decoderResult());
        return copy;
    }
}
