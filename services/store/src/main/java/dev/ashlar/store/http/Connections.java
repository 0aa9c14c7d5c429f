package dev.ashlar.store.http;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;

/** The connections of requests. */
public final class Connections {
    private Connections() {}

    /**
     * Closes the connection of a request now, and drops what waits to be sent. {@code request.connection().close()}
     * sends that first, which never ends when the client takes nothing.
     */
    public static void cut(HttpServerRequest request) {
        if (request.connection() instanceof ConnectionBase connection) {
            connection.channelHandlerContext().close();
        } else {
            request.connection().close();
        }
    }
}
