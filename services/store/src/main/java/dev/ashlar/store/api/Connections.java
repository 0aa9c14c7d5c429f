package dev.ashlar.store.api;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.timeout.IdleStateEvent;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;

/** Operations that Vert.x lacks for HTTP connections: suspending the idle timeout, and closing without a flush. */
public final class Connections {
    private Connections() {}

    /** Suspends the idle timeout of a connection until the response has ended. The caller needs a time limit of its own. */
    public static void keepOpenUntilEnd(HttpServerRequest request) {
        ChannelHandlerContext vertx = ((ConnectionBase) request.connection()).channelHandlerContext();
        if (vertx.isRemoved()) {
            return; // The client has disconnected.
        }
        vertx.pipeline().addBefore(vertx.name(), null, new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext own, Object event) {
                if (!(event instanceof IdleStateEvent) || request.response().ended()) {
                    own.fireUserEventTriggered(event);
                }
            }

            @Override
            public void channelReadComplete(ChannelHandlerContext own) {
                if (request.response().ended()) {
                    own.pipeline().remove(this);
                }
                own.fireChannelReadComplete();
            }
        });
    }

    /**
     * Closes the connection of a request at once, and drops unsent bytes. {@code request.connection().close()} would
     * flush them first, which never ends if the client has stopped reading.
     */
    public static void cut(HttpServerRequest request) {
        if (request.connection() instanceof ConnectionBase connection) {
            connection.channelHandlerContext().close();
        } else {
            request.connection().close();
        }
    }
}
