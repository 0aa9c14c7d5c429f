package dev.ashlar.access.load;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicLong;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;

/**
 * Applies the {@link ConnectionBudget} to a listening socket. It decides on the accepting thread, because refused
 * connections that waited for a busy event loop would hold any number of descriptors.
 */
final class BudgetedAccepts extends ChannelInboundHandlerAdapter {
    private static final AttributeKey<Accepted> ACCEPTED = AttributeKey.valueOf("ashlar-accepted");

    private final ConnectionBudget budget;

    BudgetedAccepts(ConnectionBudget budget) {
        this.budget = budget;
    }

    /** Records that a connection has received bytes. */
    static void noteRead(Channel channel) {
        Accepted accepted = channel.attr(ACCEPTED).get();
        if (accepted != null) {
            accepted.readNanos.lazySet(System.nanoTime());
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof Channel channel
                && channel.remoteAddress() instanceof InetSocketAddress remote
                && context.channel().localAddress() instanceof InetSocketAddress local) {
            Accepted accepted =
                    new Accepted(channel, local.getPort(), remote.getAddress(), new AtomicLong(System.nanoTime()));
            if (!budget.admit(accepted)) {
                channel.unsafe().closeForcibly(); // It has no event loop yet.
                return;
            }
            channel.attr(ACCEPTED).set(accepted);
            channel.closeFuture().addListener(_ -> budget.closed(accepted));
        }
        context.fireChannelRead(message);
    }

    private record Accepted(Channel channel, int port, InetAddress address, AtomicLong readNanos)
            implements ConnectionBudget.Connection {
        @Override
        public long activeNanos() {
            return readNanos.get();
        }

        /** Bypasses the handlers, since TLS and HTTP/2 would wait for the client before they close. */
        @Override
        public void evict() {
            channel.eventLoop().execute(() -> channel.unsafe().close(channel.voidPromise()));
        }
    }
}
