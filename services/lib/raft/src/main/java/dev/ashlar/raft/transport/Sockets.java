package dev.ashlar.raft.transport;

import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;

/** Creates all sockets of the transport, and applies the security options to them. */
final class Sockets {
    private Sockets() {}

    static NetClient client(Local local) {
        return local.vertx()
                .createNetClient(local.options()
                        .security()
                        .client()
                        .apply(new NetClientOptions()
                                .setTcpNoDelay(true)
                                .setConnectTimeout(local.timings().connectMs())));
    }

    static NetServer server(Local local) {
        return local.vertx()
                .createNetServer(local.options()
                        .security()
                        .server()
                        .apply(new NetServerOptions()
                                .setHost(local.options().peerHost())
                                .setPort(local.options().peerPort())
                                .setTcpNoDelay(true)));
    }
}
