package dev.ashlar.etcd.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2Exception;

/**
 * Handler that keeps a connection open when its client cancels a call whose answer has not left yet. The write of that answer
 * fails with an error of its stream. Vert.x 4.5 takes this for an error of the connection, and would close it with all other
 * calls.
 */
final class CancelledCalls extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof Http2Exception.StreamException)) {
            context.fireExceptionCaught(cause);
        }
    }
}
